using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Dr.Findings;
using Dr.Json;
using Dr.Service.Pages.Runbooks;
using Microsoft.Extensions.DependencyInjection;

namespace Dr.Service.Api;

internal static class ApiServices
{
    public static IServiceCollection AddApi(this IServiceCollection services) =>
        services
            .AddSingleton<ApiRoutes>()
            .ConfigureHttpJsonOptions(options => Adopt(options.SerializerOptions))
            .AddOpenApi(ApiDescription.Complete);

    // The same words in the API as in every document of ours.
    private static void Adopt(JsonSerializerOptions options)
    {
        foreach (var converter in DrJson.Line.Converters)
        {
            options.Converters.Add(converter);
        }

        options.Encoder = DrJson.Line.Encoder;
        options.NumberHandling = DrJson.Line.NumberHandling;
        options.RespectNullableAnnotations = true;
        options.RespectRequiredConstructorParameters = true;
        options.TypeInfoResolver = options.TypeInfoResolver?.WithAddedModifier(LeaveOutNulls);
        options.TypeInfoResolver = options.TypeInfoResolver?.WithAddedModifier(AddRunbook);
    }

    // why: a proof or a drill is told as it lies in the store, where what is not known is missing. An answer of the API itself says null
    private static void LeaveOutNulls(JsonTypeInfo type)
    {
        if (type.Type.Assembly != typeof(DrJson).Assembly)
        {
            return;
        }

        foreach (var property in type.Properties.Where(property => property.IsGetNullable))
        {
            property.ShouldSerialize = (_, value) => value is not null;
        }
    }

    // As on the pages, wherever a finding stands.
    private static void AddRunbook(JsonTypeInfo type)
    {
        if (type.Type == typeof(Finding))
        {
            var runbook = type.CreateJsonPropertyInfo(typeof(string), "runbook");
            runbook.Get = finding => RunbookPages.Address(((Finding)finding).Code);
            type.Properties.Add(runbook);
        }
    }
}
