using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using IbidSDK.Store;
using static System.Text.Json.Serialization.Metadata.JsonMetadataServices;

namespace IbidSDK.Internal;

/// <summary>Adds converters to the app's options for what plain JSON would lose. Those of the app come first, and so win.</summary>
internal static class WritingOptions
{
    /// <summary>The flags that make a string of some numbers.</summary>
    public const JsonNumberHandling TextHandling = JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowNamedFloatingPointLiterals;

    public static JsonSerializerOptions Of(JsonSerializerOptions app)
    {
        var options = new JsonSerializerOptions(app)
        {
            TypeInfoResolver = JsonTypeInfoResolver.Combine(app.TypeInfoResolver, new Scalars())
                .WithAddedModifier(LostContent.Guard)
                .WithAddedModifier(info => KeepNumberHandling(info, app)),
            Converters =
            {
                new Writer<double>((json, number) => WriteFloat(json, number, app.NumberHandling), DoubleConverter),
                new Writer<float>((json, number) => WriteFloat(json, number, app.NumberHandling), SingleConverter),
                new Writer<string>(WriteText, StringConverter!),
                new Writer<DateTime>(SerializedValue.WritePlaceholder, DateTimeConverter),
                new Writer<DateTimeOffset>(SerializedValue.WritePlaceholder, DateTimeOffsetConverter),
                new Writer<BigInteger>(SerializedValue.WritePlaceholder),
                new Writer<byte[]>(SerializedValue.WritePlaceholder),
                new Writer<Memory<byte>>(SerializedValue.WritePlaceholder),
                new Writer<ReadOnlyMemory<byte>>(SerializedValue.WritePlaceholder),
                new Writer<ArraySegment<byte>>(SerializedValue.WritePlaceholder),
                new Writer<DittoAttachment>(SerializedValue.WritePlaceholder),
                new Writer<DittoDocumentId>(SerializedValue.WritePlaceholder),
                new Writer<JsonNode>(SerializedValue.WritePlaceholder, JsonNodeConverter!),
                new NewtonsoftTokens.Converter(),
            },
        };
        options.MakeReadOnly();
        return options;
    }

    /// <summary>The serializer tells no converter of a property's JsonNumberHandling, so floats below such a property get options of their own.</summary>
    private static void KeepNumberHandling(JsonTypeInfo info, JsonSerializerOptions app)
    {
        foreach (var property in info.Properties.Where(property => property.CustomConverter is null && HasFloats(property.PropertyType)))
        {
            if ((property.NumberHandling ?? info.NumberHandling) is { } own && (own & TextHandling) != (app.NumberHandling & TextHandling))
            {
                JsonTypeInfo? inner = null;
                property.NumberHandling = null;
                property.CustomConverter = new Writer<object>((json, value) =>
                    JsonSerializer.Serialize(json, value, inner ??= Of(new(app) { NumberHandling = own }).GetTypeInfo(property.PropertyType)));
            }
        }
    }

    private static bool HasFloats(Type type) =>
        type == typeof(double) || type == typeof(float) || (type.IsArray ? HasFloats(type.GetElementType()!) : type.GenericTypeArguments.Any(HasFloats));

    private static void WriteFloat<T>(Utf8JsonWriter json, T number, JsonNumberHandling handling)
        where T : IFloatingPoint<T>
    {
        if (T.IsFinite(number) ? handling.HasFlag(JsonNumberHandling.WriteAsString) : (handling & TextHandling) != 0)
        {
            json.WriteStringValue(number.ToString(null, CultureInfo.InvariantCulture));
        }
        else if (T.IsFinite(number))
        {
            // The fraction keeps a whole float from becoming an integer.
            string digits = double.CreateChecked(number).ToString("R", CultureInfo.InvariantCulture);
            json.WriteRawValue(digits.AsSpan().ContainsAny(".E") ? digits : $"{digits}.0");
        }
        else
        {
            SerializedValue.WritePlaceholder(json, number);
        }
    }

    /// <summary>Passes on a string with half a surrogate pair, which the serializer would change in silence.</summary>
    private static void WriteText(Utf8JsonWriter json, string text)
    {
        for (int at = text.AsSpan().IndexOfAnyInRange('\ud800', '\udfff'); at >= 0 && at < text.Length; at++)
        {
            if (char.IsSurrogate(text[at]) && !char.IsSurrogatePair(text, at++))
            {
                SerializedValue.WritePlaceholder(json, text);
                return;
            }
        }
        json.WriteStringValue(text);
    }

    /// <param name="write">Writes a value.</param>
    /// <param name="usual">The serializer's own converter, which still writes the keys of dictionaries.</param>
    private sealed class Writer<T>(Action<Utf8JsonWriter, T> write, JsonConverter<T>? usual = null) : JsonConverter<T>
    {
        public override bool CanConvert(Type typeToConvert) => typeToConvert == typeof(T) || typeToConvert.IsSubclassOf(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            usual is null ? throw new NotSupportedException("These options only write") : usual.Read(ref reader, typeToConvert, options)!;

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => write(writer, value);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            (usual ?? throw new NotSupportedException($"A {typeof(T).Name} cannot be a key")).WriteAsPropertyName(writer, value!, options);
    }

    /// <summary>Knows the types of bare arguments, which a trimmed app's context need not name.</summary>
    private sealed class Scalars : IJsonTypeInfoResolver
    {
        public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
        {
            return Of(StringConverter) ?? Of(BooleanConverter) ?? Of(CharConverter) ?? Of(GuidConverter) ?? Of(UriConverter) ?? Of(ByteArrayConverter)
                ?? Of(SByteConverter) ?? Of(Int16Converter) ?? Of(Int32Converter) ?? Of(Int64Converter)
                ?? Of(ByteConverter) ?? Of(UInt16Converter) ?? Of(UInt32Converter) ?? Of(UInt64Converter)
                ?? Of(SingleConverter) ?? Of(DoubleConverter) ?? Of(DecimalConverter)
                ?? Of(DateTimeConverter) ?? Of(DateTimeOffsetConverter) ?? Of(DateOnlyConverter) ?? Of(TimeOnlyConverter) ?? Of(TimeSpanConverter);

            JsonTypeInfo? Of<T>(JsonConverter<T> usual)
            {
                if (type != typeof(T))
                {
                    return null;
                }
                var chosen = options.Converters.FirstOrDefault(converter => converter.CanConvert(type)) ?? usual;
                return CreateValueInfo<T>(options, chosen is JsonConverterFactory factory ? factory.CreateConverter(type, options)! : chosen);
            }
        }
    }
}
