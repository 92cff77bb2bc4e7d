using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace IbidSDK.Internal;

/// <summary>Reads the trees of Newtonsoft.Json by reflection, so that the SDK does not depend on it. As collections, their leaves look empty.</summary>
internal static class NewtonsoftTokens
{
    public static bool IsToken(Type type) => TokenBaseOf(type) is not null;

    /// <summary>Returns the name of a token's JTokenType.</summary>
    public static string KindOf(object token) => Get(token, "Type")!.ToString()!;

    /// <summary>Returns the .NET value of a JValue, or the token of a JProperty.</summary>
    public static object? ValueOf(object token) => Get(token, "Value");

    public static IEnumerable<KeyValuePair<string, object?>> FieldsOf(object token) =>
        ItemsOf(token).Select(property => KeyValuePair.Create((string)Get(property, "Name")!, ValueOf(property)));

    public static IEnumerable<object> ItemsOf(object token) => ((IEnumerable<object>)token).Where(item => KindOf(item) != "Comment");

    private static Type? TokenBaseOf(Type? type) =>
        type is null or { Name: "JToken", Namespace: "Newtonsoft.Json.Linq" } ? type : TokenBaseOf(type.BaseType);

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that trimming has removed gives an error.")]
    private static object? Get(object token, string name) => (token.GetType().GetProperty(name) ?? throw Trimmed(name)).GetValue(token);

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "A member that trimming has removed gives an error.")]
    private static object? Parse(Type type, string json) =>
        (TokenBaseOf(type)!.GetMethod("Parse", [typeof(string)]) ?? throw Trimmed("Parse")).Invoke(null, [json]);

    private static NotSupportedException Trimmed(string name) => new($"Newtonsoft.Json lacks the member {name}. Exclude that assembly from trimming");

    /// <summary>Converts a token that is a member of one of the app's types.</summary>
    internal sealed class Converter : JsonConverter<object>
    {
        public override bool CanConvert(Type typeToConvert) => IsToken(typeToConvert);

        public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            object? token = Parse(typeToConvert, JsonElement.ParseValue(ref reader).GetRawText());
            return typeToConvert.IsInstanceOfType(token) ? token : throw new JsonException();
        }

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) => SerializedValue.WritePlaceholder(writer, value);
    }
}
