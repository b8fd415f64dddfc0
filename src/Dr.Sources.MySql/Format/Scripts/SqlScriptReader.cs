using System.Buffers;
using System.Text;
using Dr.Errors;

namespace Dr.Sources.MySql.Format.Scripts;

/// <summary>
/// Splits a script into statements as the stock client does, recognizing only delimiters, strings, quoted names and comments.
/// Memory use depends on the largest statement, not on the script's size.
/// </summary>
/// <remarks>
/// Quoting depends on the session's <c>sql_mode</c>, which a script may change. The caller must update <see cref="Quoting"/> before
/// reading the next statement.
/// </remarks>
public sealed class SqlScriptReader : IDisposable
{
    private const int FirstBuffer = 256 * 1024;
    private const int Horizon = 64;

    private readonly Stream _script;
    private readonly long _most;
    private readonly SqlLexer _lexer = new();

    // The pool retains returned buffers, and for a large statement it would retain every intermediate size.
    private const int LargestPooled = 4 << 20;
    private const int Piece = 1 << 20;

    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(FirstBuffer);
    private int _begin;
    private int _filled;
    private bool _ended;
    private long _lines = 1;

    /// <param name="script">Read once from its current position; not disposed.</param>
    /// <param name="most">The statement size limit, in bytes.</param>
    public SqlScriptReader(Stream script, long most)
    {
        _script = script;
        _most = Math.Min(most, Array.MaxLength);
    }

    /// <summary>How the session reads quotes now.</summary>
    public SqlQuoting Quoting
    {
        get => _lexer.Quoting;
        set => _lexer.Quoting = value;
    }

    /// <summary>Without its delimiter and without comments before it. Valid until the next read.</summary>
    public ReadOnlyMemory<byte> Statement { get; private set; }

    /// <summary>The line at which <see cref="Statement"/> begins, from 1.</summary>
    public long Line { get; private set; } = 1;

    /// <summary>Reads the next statement. Returns false at the end of the script.</summary>
    /// <exception cref="IntegrityException">The script ends inside a statement.</exception>
    /// <exception cref="DrException">A statement exceeds the size limit.</exception>
    public async ValueTask<bool> ReadAsync(CancellationToken cancellationToken)
    {
        while (await SkipBlanksAsync(cancellationToken))
        {
            Line = _lines;
            if (await TakeDelimiterCommandAsync(cancellationToken))
            {
                continue;
            }

            var length = await FindEndAsync(cancellationToken);
            RefuseLarger(length);
            Statement = _buffer.AsMemory(_begin, length).TrimEnd(" \t\r\n"u8);
            Forget(length + _lexer.Delimiter.Length);
            if (!Statement.IsEmpty)
            {
                return true;
            }
        }

        return false;
    }

    public void Dispose()
    {
        GiveBack(_buffer);
        _buffer = [];
    }

    /// <summary>Skips white space and non-executable comments.</summary>
    /// <returns>Whether anything follows.</returns>
    private async ValueTask<bool> SkipBlanksAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await HaveAsync(Horizon, cancellationToken);
            var blank = SqlLexer.BlankAt(Window(), _ended);
            if (blank > 0)
            {
                Forget(blank);
            }
            else if (blank == 0)
            {
                return _filled > _begin;
            }
            else if (_ended)
            {
                // An unterminated comment also means that the script is truncated.
                throw Cut();
            }
            else
            {
                await HaveAsync(Window().Length + 1, cancellationToken);
            }
        }
    }

    private async ValueTask<bool> TakeDelimiterCommandAsync(CancellationToken cancellationToken)
    {
        if (!SqlLexer.IsDelimiterCommand(Window()))
        {
            return false;
        }

        int end;
        while ((end = Window().IndexOf((byte)'\n')) < 0 && !_ended)
        {
            await HaveAsync(Window().Length + 1, cancellationToken);
        }

        end = end < 0 ? Window().Length : end;
        _lexer.TakeDelimiter(Window()[..end]);
        Forget(end);
        return true;
    }

    private async ValueTask<int> FindEndAsync(CancellationToken cancellationToken)
    {
        _lexer.Begin();
        while (true)
        {
            if (_lexer.FindEnd(Window(), _ended) is >= 0 and var end)
            {
                return end;
            }

            if (_ended)
            {
                throw Cut();
            }

            await HaveAsync(Window().Length + 1, cancellationToken);
        }
    }

    /// <summary>Reads until the window has that many bytes, or the script has ended.</summary>
    private async ValueTask HaveAsync(int bytes, CancellationToken cancellationToken)
    {
        while (_filled - _begin < bytes && !_ended)
        {
            EnsureCapacity();
            // Do not fill the whole buffer just because it once grew for a large statement.
            var space = Math.Min(Piece, _buffer.Length - _filled);
            var read = await _script.ReadAsync(_buffer.AsMemory(_filled, space), cancellationToken);
            _filled += read;
            _ended = read == 0;
        }
    }

    private void EnsureCapacity()
    {
        var size = _filled - _begin;
        var isWorthMoving = _begin >= Piece && size <= _begin;
        if (_filled < _buffer.Length && !isWorthMoving)
        {
            return;
        }

        RefuseLarger(size);
        var target = size > _buffer.Length / 4 * 3 ? Larger(_buffer.Length) : _buffer;
        Window().CopyTo(target);
        if (target != _buffer)
        {
            GiveBack(_buffer);
            _buffer = target;
        }

        (_begin, _filled) = (0, size);
    }

    private static byte[] Larger(int than) =>
        than < LargestPooled
            ? ArrayPool<byte>.Shared.Rent(2 * than)
            : GC.AllocateUninitializedArray<byte>((int)Math.Min(Array.MaxLength, 4L * than));

    private static void GiveBack(byte[] buffer)
    {
        if (buffer.Length is > 0 and <= LargestPooled)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    // The server would close the connection on a larger statement without giving a reason.
    private void RefuseLarger(long size)
    {
        if (size >= _most)
        {
            throw new DrException(
                ErrorCode.Failed,
                $"the statement at line {Line} has {size} bytes or more, and the server accepts less than {_most}",
                "raise max_allowed_packet on the target server"
            );
        }
    }

    private ReadOnlySpan<byte> Window() => _buffer.AsSpan(_begin, _filled - _begin);

    private void Forget(int bytes)
    {
        _lines += Window()[..bytes].Count((byte)'\n');
        _begin += bytes;
    }

    private IntegrityException Cut() =>
        new(
            $"the script ends inside of the statement that begins at line {Line}: {Beginning()}",
            "the file is truncated: use another one, or the recovery point that it came from"
        );

    private string Beginning()
    {
        var window = Window();
        var first = window[..Math.Min(window.Length, 40)];
        // Omit the values: they may be user data, and errors are widely visible.
        var values = first.IndexOfAny("('\""u8);
        return Encoding.UTF8.GetString(values < 0 ? first : first[..values]).Replace('\n', ' ').Trim();
    }
}
