using System.Buffers;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace IbidSDK.Internal;

/// <summary>Rewrites 10.0 as 10 wherever the app's type may need an integer. Converters for the integer types would lose each JsonNumberHandling.</summary>
internal sealed class WholeFloats(JsonSerializerOptions options, Utf8JsonWriter writer)
{
    /// <summary>The types that read a float as it is.</summary>
    private static readonly Type[] Keeping =
    [
        typeof(double), typeof(float), typeof(Half), typeof(decimal), typeof(object),
        typeof(JsonElement), typeof(JsonDocument), typeof(JsonNode), typeof(JsonObject), typeof(JsonArray), typeof(JsonValue),
    ];

    private bool hasChanged;

    /// <summary>Returns false if there is nothing to rewrite.</summary>
    public static bool TryRewrite(string json, JsonTypeInfo info, out byte[] rewritten)
    {
        var text = new ArrayBufferWriter<byte>();
        using var document = JsonDocument.Parse(json, new() { MaxDepth = CborWriter.DepthMax });
        using var writer = new Utf8JsonWriter(text);
        var floats = new WholeFloats(info.Options, writer);
        floats.Copy(document.RootElement, info.Type);
        writer.Flush();
        rewritten = text.WrittenSpan.ToArray();
        return floats.hasChanged;
    }

    /// <summary>Copies a value. Its type is null if it is unknown, as inside of what one of the app's converters reads.</summary>
    private void Copy(JsonElement value, Type? type)
    {
        type = type is null ? null : Nullable.GetUnderlyingType(type) ?? type;
        if (type is not null && (Keeping.Contains(type) || NewtonsoftTokens.IsToken(type)))
        {
            value.WriteTo(writer);
            return;
        }
        var info = type is not null && options.TryGetTypeInfo(type, out var known) ? known : null;
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var field in value.EnumerateObject())
                {
                    writer.WritePropertyName(field.Name);
                    Copy(field.Value, info?.Kind == JsonTypeInfoKind.Object ? TypeOfMember(info, field.Name) : info?.ElementType);
                }
                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray())
                {
                    Copy(item, info?.ElementType);
                }
                writer.WriteEndArray();
                break;
            case JsonValueKind.Number when !value.TryGetInt64(out _) && double.IsInteger(value.GetDouble()):
                // Adding zero turns -0.0 into a number that an unsigned type reads.
                writer.WriteRawValue((value.GetDouble() + 0.0).ToString("F0", CultureInfo.InvariantCulture));
                hasChanged = true;
                break;
            default: value.WriteTo(writer); break;
        }
    }

    private Type? TypeOfMember(JsonTypeInfo info, string name)
    {
        var comparison = options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        var derived = info.PolymorphismOptions?.DerivedTypes.Select(type => options.GetTypeInfo(type.DerivedType)) ?? [];
        Type?[] types =
        [
            .. derived.Append(info).SelectMany(owner => owner.Properties)
                .Where(property => property.Name.Equals(name, comparison))
                .Select(property => property.CustomConverter is null ? property.PropertyType : null)
                .Distinct(),
        ];
        return types switch
        {
            [var only] => only,
            [] when name != info.PolymorphismOptions?.TypeDiscriminatorPropertyName => typeof(object),
            _ => null,
        };
    }
}
