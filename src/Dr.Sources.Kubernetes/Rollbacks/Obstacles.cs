using Dr.Errors;
using Dr.Modules.Restores;
using Dr.Sources.Kubernetes.Planning;
using Dr.Sources.Kubernetes.Recovery;

namespace Dr.Sources.Kubernetes.Rollbacks;

/// <summary>Collects the reasons why a rollback could not finish, so that the user gets them together.</summary>
internal sealed class Obstacles(Rollback request)
{
    private readonly List<Obstacle> _all = [];

    public static DrException Refusal(Rollback request, string why, string hint) =>
        new(ErrorCode.Failed, $"cannot {request.Action}: {why}", hint);

    public void Add(string why, string hint) => _all.Add(new(why, hint));

    /// <summary>For a controller whose state the cluster does not show.</summary>
    public void AddUnlessSuspended(string why, string suspend)
    {
        if (!request.AreControllersSuspended)
        {
            Add(why, $"{suspend}, and confirm that with --suspended");
        }
    }

    /// <exception cref="DrException">There is one.</exception>
    public void ThrowIfAny()
    {
        if (_all.Distinct().Take(FindingList.MaxPerCode).ToList() is [_, ..] shown)
        {
            throw Refusal(
                request,
                string.Join('\n', shown.Select(obstacle => obstacle.Message)),
                string.Join("; ", shown.Select(obstacle => obstacle.Hint).Distinct())
            );
        }
    }
}
