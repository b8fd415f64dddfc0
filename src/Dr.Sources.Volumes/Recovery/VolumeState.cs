using System.Globalization;
using System.Text;
using Dr.Node.Protocol;
using Dr.Pipelines;
using Dr.Sources.Volumes.Differences;
using Dr.Sources.Volumes.Planning;

namespace Dr.Sources.Volumes.Recovery;

/// <summary>What <c>survey-volume.sh</c> finds on the node.</summary>
/// <param name="Staged">The bytes in the stages of all runs.</param>
internal sealed record VolumeState(StageProgress Progress, bool IsMountPoint, long Staged, DiskSpace Disk)
{
    /// <summary>Empty once the volume is being put in place.</summary>
    public VolumeListing Listing { get; } = new();

    /// <summary>The files that this run has restored before the stop.</summary>
    public HashSet<string> Prepared { get; } = [];

    /// <summary>The entries that would be replaced, and that no backup has, because they are named like Dr's own.</summary>
    public List<string> Unstored { get; } = [];

    /// <summary>Takes the output of that script.</summary>
    internal sealed class Reader(bool isNodeDisk) : ForwardStream
    {
        private readonly List<byte> _record = [];
        private bool _hasBegun;

        public override bool CanWrite => true;

        /// <summary>Null until the script has printed it.</summary>
        public VolumeState? State { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            for (var end = buffer.IndexOf((byte)0); end >= 0; end = buffer.IndexOf((byte)0))
            {
                _record.AddRange(buffer[..end]);
                Take(Encoding.Latin1.GetString([.. _record]));
                _record.Clear();
                buffer = buffer[(end + 1)..];
            }

            _record.AddRange(buffer);
        }

        // The lines of an SSH login may precede the empty record.
        private void Take(string record)
        {
            if (!_hasBegun || record.Length == 0)
            {
                _hasBegun |= record.Length == 0;
            }
            else if (State is null)
            {
                var fields = record.Split(' ');
                State = new(
                    Enum.Parse<StageProgress>(fields[0]),
                    fields[1] == "yes",
                    long.Parse(fields[2], CultureInfo.InvariantCulture) << 10,
                    DiskSpace.Parse(fields[4..]) with
                    {
                        IsNodeDisk = isNodeDisk,
                        HasKubelet = fields[3] == fields[4],
                    }
                );
            }
            else if (record[0] == '+')
            {
                State.Prepared.Add(record[2..]);
            }
            else if (record[0] != '!')
            {
                State.Listing.Add(record);
            }
            else if (
                record.Contains('/')
                || !(
                    State.IsMountPoint || record[2..].StartsWith(SpaceReserved.ScratchPrefix, StringComparison.Ordinal)
                )
            )
            {
                State.Unstored.Add(record[2..]);
            }
        }
    }
}

/// <summary>How far a run has come with one volume.</summary>
internal enum StageProgress
{
    None,

    /// <summary>Some of the files that differ are staged.</summary>
    Prepared,

    /// <summary>The present files are on their way into the stage.</summary>
    Adopting,

    /// <summary>They are all there.</summary>
    Adopted,

    /// <summary>The stage has got all files. A recovery may have changed them since.</summary>
    Filled,
    Placed,
}
