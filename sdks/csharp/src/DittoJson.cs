using System.Text.Json;
using System.Text.Json.Serialization;

namespace IbidSDK;

/// <summary>How System.Text.Json maps the app's values to documents and back.</summary>
public static class DittoJson
{
    /// <summary>The options of all databases. A trimmed app sets those of its <see cref="JsonSerializerContext"/>.</summary>
    /// <remarks>They apply to a value wherever it stands, also to a bare argument. They do not change the names of a statement's parameters.</remarks>
    public static JsonSerializerOptions Options
    {
        get => Mapping.Options;
        set => Mapping = new(new JsonSerializerOptions(value));
    }

    internal static JsonMapping Mapping { get; private set; } = new(null);

    /// <summary>Returns the library's JSON of a value as it is stored, in which numbers look alike in all languages.</summary>
    internal static string ToJson(object? value) => (string)Client.Process.Call("json.write", ("cbor", CborWriter.EncodeLiteral(value)))!;
}
