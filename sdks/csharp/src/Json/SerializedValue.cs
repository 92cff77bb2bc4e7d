using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace IbidSDK.Internal;

/// <summary>The JSON of one of the app's values. What JSON cannot hold, such as bytes, stands in a table, and a random string takes its place.</summary>
internal sealed class SerializedValue
{
    /// <summary>The serialization that runs on this thread. A converter has no other way to reach it.</summary>
    [ThreadStatic]
    private static SerializedValue? current;

    private readonly ArrayBufferWriter<byte> text = new();
    private readonly Fields placeholders = [];
    private readonly Utf8JsonWriter writer;
    private readonly int depthMax;

    /// <summary>Whether placeholders may also go into JSON that one of the app's converters writes for itself.</summary>
    private readonly bool sharesPlaceholders;

    private readonly HashSet<string> shared = [];

    private SerializedValue(object value, JsonTypeInfo<object> info, bool sharesPlaceholders)
    {
        this.sharesPlaceholders = sharesPlaceholders;
        depthMax = info.Options.MaxDepth;
        var outer = current;
        current = this;
        try
        {
            using var own = new Utf8JsonWriter(text, new() { MaxDepth = depthMax, SkipValidation = true });
            writer = own;
            JsonSerializer.Serialize(writer, value, info);
        }
        finally
        {
            current = outer;
        }
    }

    public JsonElement Json => JsonElement.Parse(text.WrittenSpan, new() { MaxDepth = depthMax });

    public static SerializedValue Of(object value, JsonTypeInfo<object> info)
    {
        // A converter that copies a tree passes its placeholders on. One that embeds JSON in a string, or encrypts it, must get the values.
        var first = new SerializedValue(value, info, sharesPlaceholders: true);
        return first.HasLostPlaceholders() ? new(value, info, sharesPlaceholders: false) : first;
    }

    public static void WritePlaceholder<T>(Utf8JsonWriter json, T value)
    {
        if (current is not { } running || (json != running.writer && !running.sharesPlaceholders))
        {
            json.WriteRawValue(DittoJson.ToJson(value));
            return;
        }
        string placeholder = Guid.NewGuid().ToString();
        running.placeholders.Add(placeholder, value);
        if (json != running.writer)
        {
            running.shared.Add(placeholder);
        }
        json.WriteStringValue(placeholder);
    }

    /// <summary>Returns the value for which a string of the JSON stands, which is usually that string.</summary>
    public object Resolve(string text) => placeholders.GetValueOrDefault(text) ?? text;

    private bool HasLostPlaceholders()
    {
        var reader = new Utf8JsonReader(text.WrittenSpan, new JsonReaderOptions { MaxDepth = depthMax });
        while (shared.Count > 0 && reader.Read())
        {
            if (reader.TokenType == JsonTokenType.String)
            {
                shared.Remove(reader.GetString()!);
            }
        }
        return shared.Count > 0;
    }
}
