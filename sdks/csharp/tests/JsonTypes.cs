using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace IbidSDK.Tests;

// The kinds of types that apps have, for JsonTests.
internal enum Color : byte
{
    DarkRed,
    SkyBlue,
}

[JsonDerivedType(typeof(Dog), "dog")]
internal abstract record Animal(string FullName);

internal sealed record Dog(string FullName, int Tricks) : Animal(FullName);

[JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
[JsonDerivedType(typeof(Circle), 1)]
[JsonDerivedType(typeof(Dot), 2)]
internal interface IShape;

internal sealed record Circle(double Area) : IShape;

internal sealed record Dot : IShape;

internal interface IMarker;

internal record Part(string Name) : IMarker;

internal sealed record Wheel(string Name, int Spokes) : Part(Name);

internal sealed record CachedPart(string Name) : Part(Name)
{
    [JsonIgnore]
    public int Reads { get; set; }
}

internal sealed class Seat
{
    public int Row = 1;

    public string Name { get; set; } = "a";
}

internal sealed record Box<T>([property: JsonPropertyName("v")] T Value);

internal sealed record Order(int? Quantity, string? DueDay, decimal Total, Color Color, List<Animal> Pets);

internal sealed record Mixed(
    int Count, double Zero, JsonElement Raw, Color Color, long?[] List, Animal Pet, [property: JsonConverter(typeof(Millis))] DateTime At);

[JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
internal sealed record Quoted(
    int Count, double Price, float? Ratio, List<double> Steps, [property: JsonNumberHandling(JsonNumberHandling.Strict)] double Plain);

internal sealed class Extended
{
    public int Known { get; set; }

    [JsonExtensionData]
    public Dictionary<string, JsonElement>? Rest { get; set; }
}

internal sealed class Secret(int code)
{
    public override string ToString() => $"{code}";
}

[JsonConverter(typeof(TagsAsText))]
internal sealed class Tags : List<string>;

internal sealed class TagsAsText() : Converter<Tags>(json => [.. json.GetString()!.Split(',')], (tags, _) => string.Join(',', tags));

internal sealed class Millis() : Converter<DateTime>(
    json => DateTime.UnixEpoch.AddMilliseconds(json.GetInt64()), (time, _) => new DateTimeOffset(time).ToUnixTimeMilliseconds());

internal sealed class DecimalAsText() : Converter<decimal>(
    json => decimal.Parse(json.GetString()!, CultureInfo.InvariantCulture), (number, _) => number.ToString(CultureInfo.InvariantCulture));

/// <summary>A converter that is given as two functions on trees.</summary>
internal class Converter<T>(Func<JsonElement, T> read, Func<T, JsonSerializerOptions, JsonNode> write) : JsonConverter<T>
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => read(JsonElement.ParseValue(ref reader));

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => write(value, options).WriteTo(writer);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, UseStringEnumConverter = true, Converters = [typeof(Millis)])]
[JsonSerializable(typeof(Box<Order>))]
[JsonSerializable(typeof(Box<Quoted>))]
[JsonSerializable(typeof(Box<Dictionary<double, int>>))]
[JsonSerializable(typeof(Box<JsonObject>))]
[JsonSerializable(typeof(System.Numerics.Vector2))]
internal sealed partial class OrderContext : JsonSerializerContext;
