using System.Collections;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace IbidSDK.Internal;

/// <summary>One value of <see cref="DittoJson.Options"/>, and what follows from it. An app that passes only plain values never starts the serializer.</summary>
/// <param name="custom">A private copy of the app's options, or null for the defaults.</param>
internal sealed class JsonMapping(JsonSerializerOptions? custom)
{
    private readonly ConcurrentDictionary<Type, bool> converted = new();
    private readonly ConcurrentDictionary<Type, bool> serializedCollections = new();
    private readonly bool hasNumbersAsText = custom is not null && (custom.NumberHandling & WritingOptions.TextHandling) != 0;
    private readonly JsonConverter[] converters = [.. custom?.Converters ?? []];

    public JsonSerializerOptions Options => field ??= Complete(custom is null ? new() : new(custom));

    public JsonNamingPolicy? KeyPolicy { get; } = custom?.DictionaryKeyPolicy;

    /// <summary>The contract of a value that is declared as an object, which gives a derived type the discriminator of its base type.</summary>
    private JsonTypeInfo<object> AnyValue =>
        field ??= JsonMetadataServices.CreateValueInfo<object>(WritingOptions.Of(Options), JsonMetadataServices.ObjectConverter);

    private JsonSerializerOptions Reading => field ??= ReadingOptions();

    /// <summary>Returns whether the app's options change how this type is written.</summary>
    public bool Converts(Type type) => (converters.Length > 0 || hasNumbersAsText) && converted.GetOrAdd(
        type,
        static (type, self) =>
            (self.hasNumbersAsText && (type.IsPrimitive || type == typeof(decimal))) || self.converters.Any(converter => converter.CanConvert(type)),
        this);

    /// <summary>Returns whether the serializer must write a collection, since its declared types may matter. Others are written item by item.</summary>
    public bool Serializes(IEnumerable collection) => serializedCollections.GetOrAdd(
        collection.GetType(),
        static (type, self) => !self.IsPlainCollection(type)
            && self.AnyValue.Options.TryGetTypeInfo(type, out var info)
            && info.ElementType != typeof(KeyValuePair<string, object>)
            && !MayDropDerivedMembers(info),
        this);

    public SerializedValue Serialize(object value)
    {
        _ = InfoOf(value.GetType(), AnyValue.Options);
        return SerializedValue.Of(value, AnyValue);
    }

    public T? Deserialize<T>(string json)
    {
        var info = (JsonTypeInfo<T>)InfoOf(typeof(T), Reading);
        try
        {
            return JsonSerializer.Deserialize(json, info);
        }
        catch (JsonException) when (WholeFloats.TryRewrite(json, info, out byte[] rewritten))
        {
            return JsonSerializer.Deserialize(rewritten, info);
        }
    }

    private static JsonTypeInfo InfoOf(Type type, JsonSerializerOptions options) => options.TryGetTypeInfo(type, out var info)
        ? info
        : throw new NotSupportedException($"DittoJson.Options does not know the type {type}. Set it to the options of a JsonSerializerContext that does");

    /// <summary>Returns whether the serializer may write only the base type's part of a collection's items, which stay whole if written one by one.</summary>
    private static bool MayDropDerivedMembers(JsonTypeInfo collection) =>
        collection is { ElementType: { IsValueType: false } itemType, PolymorphismOptions: null }
        && (collection.KeyType is null || (collection.KeyType == typeof(string) && typeof(IDictionary).IsAssignableFrom(collection.Type)))
        && collection.Options.TryGetTypeInfo(itemType, out var item)
        && item is { Kind: not JsonTypeInfoKind.None, PolymorphismOptions: null };

    private static JsonSerializerOptions Complete(JsonSerializerOptions options)
    {
        options.TypeInfoResolver ??= DefaultResolver();
        options.MaxDepth = options.MaxDepth == 0 ? CborWriter.DepthMax : options.MaxDepth;
        // The fields of a row are sorted, so a discriminator may not be the first.
        options.AllowOutOfOrderMetadataProperties = true;
        options.MakeReadOnly();
        return options;
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming turns this switch off, and removes the branch.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Trimming turns this switch off, and removes the branch.")]
    private static IJsonTypeInfoResolver DefaultResolver() =>
        JsonSerializer.IsReflectionEnabledByDefault ? new DefaultJsonTypeInfoResolver() : JsonTypeInfoResolver.Combine();

    private static bool IsIn(string space, Type type) => $"{type.Namespace}.".StartsWith($"{space}.", StringComparison.Ordinal);

    private JsonSerializerOptions ReadingOptions()
    {
        var reading = new JsonSerializerOptions(Options) { Converters = { new BigIntegerReader(), new NewtonsoftTokens.Converter() } };
        reading.MakeReadOnly();
        return reading;
    }

    private bool IsPlainCollection(Type type) => type.IsSZArray
        ? IsPlainItem(type.GetElementType()!)
        : IsIn("System", type)
            && type.GenericTypeArguments is [var first, ..] arguments
            && arguments.All(IsPlainItem)
            && (first == typeof(string) || !typeof(IDictionary).IsAssignableFrom(type));

    private bool IsPlainItem(Type type) => type == typeof(object) || ((type.IsSealed || IsIn("System.Collections", type)) && !Converts(type));

    private sealed class BigIntegerReader : JsonConverter<BigInteger>
    {
        public override BigInteger Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            BigInteger.TryParse(JsonElement.ParseValue(ref reader).GetRawText(), NumberStyles.Integer, CultureInfo.InvariantCulture, out var number)
                ? number
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, BigInteger value, JsonSerializerOptions options) =>
            writer.WriteRawValue(value.ToString(CultureInfo.InvariantCulture));
    }
}
