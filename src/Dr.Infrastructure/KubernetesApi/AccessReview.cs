using System.Text.Json;
using System.Text.Json.Nodes;

namespace Dr.Infrastructure.KubernetesApi;

/// <summary>Asks a server whether Dr's account has a permission, without using it.</summary>
public static class AccessReview
{
    /// <param name="verb">For example <c>list</c>; <c>*</c> for all.</param>
    /// <param name="group">The API group; empty for the core group.</param>
    /// <param name="space">A namespace; null for all.</param>
    public static async Task<bool> MayAsync(
        this ApiClient client,
        string verb,
        string group,
        string plural,
        string? space,
        CancellationToken cancellationToken
    )
    {
        var attributes = new JsonObject
        {
            ["verb"] = verb,
            ["group"] = group,
            ["resource"] = plural,
        };
        if (space is not null)
        {
            attributes["namespace"] = space;
        }

        var review = new JsonObject
        {
            ["apiVersion"] = ApiTypes.AccessReviews.ApiVersion,
            ["kind"] = ApiTypes.AccessReviews.Kind,
            ["spec"] = new JsonObject { ["resourceAttributes"] = attributes },
        };
        var request = new ApiRequest("check permissions", HttpMethod.Post, ApiPath.Of(ApiTypes.AccessReviews, null))
        {
            Body = JsonSerializer.SerializeToUtf8Bytes(review),
        };
        var answer = await client.AnswerAsync(request, cancellationToken);
        return (bool?)answer.ToJson()["status"]?["allowed"] == true;
    }
}
