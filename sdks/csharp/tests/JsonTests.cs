using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using IbidSDK.Logging;
using Newtonsoft.Json.Linq;
using NewtonsoftJson = Newtonsoft.Json.JsonConvert;

namespace IbidSDK.Tests;

/// <summary>Compares what Ibid stores with what System.Text.Json and Newtonsoft.Json write, for each kind of value in each position.</summary>
internal sealed class JsonTests : Fixture
{
    private const string Tree = """{"Tags":["a","b"],"n":[1,1.0,-2.5,null,true],"o":{"Inner":{}},"e":[]}""";

    private static readonly DateTime Time = new(2026, 3, 15, 10, 30, 45, 123, DateTimeKind.Utc);
    private static readonly Dog Rex = new("Rex", 2);
    private static readonly Order AnOrder = new(null, "friday", 19.99m, Color.SkyBlue, [Rex]);

    public Task Json_is_that_of_the_default_options() => CompareAll(new());

    public Task Json_follows_naming_policies_and_enums_as_strings() => CompareAll(new(JsonSerializerDefaults.Web)
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DictionaryKeyPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    });

    public Task Json_follows_converters_and_numbers_as_strings() => CompareAll(new()
    {
        NumberHandling = JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString,
        Converters =
        {
            new Millis(),
            new DecimalAsText(),
            new Converter<bool>(json => json.GetInt32() == 1, (flag, _) => flag ? 1 : 0),
            new Converter<Guid>(json => Guid.Parse(json.GetString()!), (id, _) => id.ToString("N")),
            new Converter<byte[]>(json => Convert.FromHexString(json.GetString()!), (bytes, _) => Convert.ToHexString(bytes)),
        },
    });

    public async Task Json_follows_a_generated_context()
    {
        DittoJson.Options = OrderContext.Default.Options;
        await CompareNamed(AnOrder);
        await CompareNamed(new Quoted(1, 2.5, 0.1f, [1.5], 2.5));
        await CompareNamed(new Dictionary<double, int> { [1.5] = 1 });
        await CompareNamed(JsonNode.Parse(Tree)!.AsObject());
        // The context names none of these types.
        object[] bare = [Time, new DateOnly(2026, 3, 15), new Dictionary<int, Animal> { [7] = Rex }];
        Equal("""[1773570645123,"2026-03-15",{"7":{"$type":"dog","full_name":"Rex","tricks":2}}]""", await Stored(bare));
        await Rejects(new Vector2(1, 2), "IncludeFields");
        await Rejects(new int[1, 1], "dimensions");

        async Task CompareNamed<T>(T value)
        {
            string stored = await Stored(value);
            Same(JsonSerializer.Serialize(value, DittoJson.Options), stored);
            Equal($$"""{"v":{{stored}}}""", await Stored(new Box<T>(value)));
            Same(stored, JsonSerializer.Serialize(await Read<T>(value), DittoJson.Options));
        }
    }

    public async Task Json_differs_deliberately_for_these_values()
    {
        // An instant is in UTC and has a fixed width, so that it sorts.
        await Compare(Time.AddMilliseconds(-123), "\"2026-03-15T10:30:45.000Z\"");
        await Compare(new DateTimeOffset(Time).ToOffset(TimeSpan.FromHours(9)), "\"2026-03-15T10:30:45.123Z\"");
        await Compare<JsonNode>(new JsonArray(Time.AddMilliseconds(-123), 2.0), """["2026-03-15T10:30:45.000Z",2.0]""");
        // A float stays a float, and keeps its exact value.
        await Compare(new[] { 2.0f, 0.1f }, "[2.0,0.10000000149011612]");
        // The serializer would write the properties of a BigInteger, and the numbers of a segment.
        await Compare(new BigInteger(7), "7");
        Equal("""["AQ==",{"v":"AQ=="}]""", await Stored(new object[] { new ArraySegment<byte>([1]), new Box<ArraySegment<byte>>(new([1])) }));
        await Throws<DittoQueryArgumentsInvalidException>(
            () => Store.ExecuteAsync("INSERT INTO cars DOCUMENTS (:car)", new() { ["car"] = new Box<double>(double.NaN) }), "NaN");
        // Bare pairs of a string and an object are a document, so that a filtered row is one too.
        Equal("""{"a":1}""", await Stored(new Document { ["a"] = 1, ["b"] = 2 }.Where(pair => pair.Key == "a")));
    }

    public async Task Json_of_newtonsofts_trees_is_that_of_newtonsoft()
    {
        const string Sorted = """{"Tags":["a","b"],"e":[],"n":[1,1.0,-2.5,null,true],"o":{"Inner":{}}}""";
        await Compare(JObject.Parse(Tree), Sorted);
        await Compare<JToken>(new JValue("text"), "\"text\"");
        await Compare(new List<JToken> { 1, new JArray(2) }, "[1,[2]]");
        await Compare(JArray.Parse("""["2026-03-15T10:30:45Z"]"""), """["2026-03-15T10:30:45.000Z"]""");
        foreach (var floats in Enum.GetValues<Newtonsoft.Json.FloatParseHandling>())
        {
            var settings = new Newtonsoft.Json.JsonSerializerSettings { FloatParseHandling = floats };
            Equal(Sorted, await Stored(NewtonsoftJson.DeserializeObject<Document>(Tree, settings)));
        }
        var built = JObject.FromObject(new { order = AnOrder, id = Guid.Empty, span = TimeSpan.FromHours(1), bytes = new byte[] { 1 }, raw = new JRaw("[1]") });
        Same(NewtonsoftJson.SerializeObject(built), await Stored(built));
        Equal("[1,null]", await Stored(new JArray(1, JValue.CreateComment("no value"), JValue.CreateUndefined())));
        await Rejects(new JProperty("a", 1), "no JSON value");
        await Rejects(JObject.Parse("""{"big":[9223372036854775808]}"""), "big[0]");
    }

    public async Task Json_that_would_lose_its_content_is_rejected_with_its_path()
    {
        object[] withFields = [(1, "a"), new Vector2(1, 2), Quaternion.Identity];
        foreach (object value in withFields)
        {
            await Rejects(value, "IncludeFields");
        }
        await Rejects(new Secret(1), "not public");
        await Rejects(new Box<List<IMarker>>([new Part("a")]), "JsonDerivedType");
        await Rejects(new System.Collections.Specialized.NameValueCollection { ["a"] = "b" }, "without its values");
        await Rejects(new int[1, 1], "not supported");
        await Rejects("a\ud83d", "D83D");
        await Rejects(JsonElement.Parse("1e999"), "1e999");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new Document { ["list"] = new object[] { 1, new { at = (1, 2) } } }), "car.list[1].at:");

        await Rejects(new Box<List<Part>>([new Wheel("front", 32)]), "JsonDerivedType");
        await Rejects(new Seat(), "IncludeFields");
        await Compare(new Box<Part>(new CachedPart("front")));

        DittoJson.Options = new() { IncludeFields = true };
        await Compare((1, "a"));
        await Compare(new Vector2(1.5f, 2));
    }

    public async Task Json_of_a_bare_collection_keeps_the_members_of_derived_items()
    {
        const string Whole = """{"Name":"front","Spokes":32}""";
        List<Part> parts = [new Wheel("front", 32)];
        object[] collections = [parts, parts.ToArray(), parts.ToHashSet(), parts.Where(_ => true), parts.ToList<IMarker>()];
        foreach (object collection in collections)
        {
            Equal($"[{Whole}]", await Stored(collection));
        }
        Equal($"[[{Whole}]]", await Stored(parts.GroupBy(part => part.Name)));
        Equal($$"""{"front":{{Whole}}}""", await Stored(parts.ToDictionary(part => part.Name)));
    }

    public async Task Json_with_two_keys_of_one_text_is_rejected()
    {
        await Rejects(new Hashtable { [1] = "a", ["1"] = "b" }, "two keys");
        await Throws<DittoException>(() => Task.Run(() => Database.SmallPeerInfo.Metadata = new() { ["a"] = new Hashtable { [1] = 1, ["1"] = 2 } }), "two keys");
        DittoJson.Options = new() { DictionaryKeyPolicy = JsonNamingPolicy.CamelCase };
        await Rejects(new Document { ["Name"] = "a", ["name"] = "b" }, "two keys");
    }

    public async Task Json_does_not_depend_on_the_culture()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NegativeSign, culture.DateTimeFormat.TimeSeparator) = (",", "\u2212", ".");
        CultureInfo.CurrentCulture = culture;
        await CompareAll(new());
        Equal(-10, await Read<int>(-10.0));
        Equal("[-1.5]", await Stored(new JArray(new JRaw(-1.5))));
    }

    public async Task Json_keeps_the_earliest_time_and_the_millisecond_of_the_latest()
    {
        await Compare(DateTime.MinValue, "\"0001-01-01T00:00:00.000\"");
        await Compare(DateTimeOffset.MinValue, "\"0001-01-01T00:00:00.000Z\"");
        await Compare(DateTime.MaxValue, "\"9999-12-31T23:59:59.999\"");
        Equal(DateTime.MinValue, await Read<DateTime>(DateTime.MinValue));
    }

    public async Task Json_that_a_converter_writes_for_itself_has_the_values()
    {
        DittoJson.Options = new()
        {
            Converters =
            {
                new Converter<Part>(_ => new(""), (_, options) => JsonSerializer.Serialize(new object[] { Time, new byte[] { 1 }, 1.5 }, options)),
                new Converter<Dot>(_ => new(), (_, options) => JsonSerializer.SerializeToNode(new { key = new byte[] { 1 } }, options)!),
            },
        };
        var row = await Row(new { text = new Part(""), key = new byte[] { 2 } });
        Check(row.Value["v"] is Document embedded && embedded["key"] is byte[] && embedded["text"] is """["2026-03-15T10:30:45.123Z","AQ==",1.5]""");
        Check((await Row(new Box<Dot>(new()))).Value["v"] is Document box && box["v"] is Document copied && copied["key"] is byte[]);
    }

    public async Task Json_options_change_neither_the_sdks_requests_nor_stored_ids()
    {
        DittoJson.Options = new()
        {
            DictionaryKeyPolicy = JsonNamingPolicy.SnakeCaseUpper,
            NumberHandling = JsonNumberHandling.WriteAsString,
            Converters = { new Converter<string>(json => json.GetString()!, (text, _) => $"<{text}>") },
        };
        Database.UpdateTransportConfig(config => config.Listen.Tcp.Port = 1);
        var id = (await Store.ExecuteAsync("INSERT INTO cars DOCUMENTS ({'_id': {'n': 1, 's': 'a'}})")).MutatedDocumentIds[0];
        Equal(1, (await Store.ExecuteAsync("SELECT * FROM cars WHERE _id = :theId", new() { ["theId"] = id })).Items.Count);
        Equal("""[{"v":"<a>"},"<a>"]""", await Stored(new object[] { new Box<string>("a"), "a" }));
    }

    public async Task Json_reads_a_whole_float_into_each_integer_type()
    {
        Equal((10, 10L, (short)10, (sbyte)10), (await Read<int>(10.0), await Read<long>(10.0), await Read<short>(10.0), await Read<sbyte>(10.0)));
        Equal((0U, 10_000_000_000_000_000_000UL), (await Read<uint>(-0.0), await Read<ulong>(1e19)));
        Equal(((ushort)10, (byte)10), (await Read<ushort>(10.0), await Read<byte>(10.0)));
        Equal(((Int128)1e20, new BigInteger(1e20)), (await Read<Int128>(1e20), await Read<BigInteger>(1e20)));
        var mixed = await Read<Mixed>(JsonElement.Parse(
            """{"Count":1.0,"Zero":-0.0,"Raw":[2.0],"Color":1.0,"List":[3.0,null],"Pet":{"$type":"dog","Tricks":4.0},"At":1773570645123.0}"""));
        Check(mixed is { Count: 1, Color: Color.SkyBlue, List: [3, null], Pet: Dog { Tricks: 4 } } && double.IsNegative(mixed.Zero));
        Equal(("[2.0]", Time), (mixed.Raw.GetRawText(), mixed.At));
        Equal(new Circle(2), await Read<IShape>(new { kind = 1.0, Area = 2.0 }));
        Equal(5, (await Read<Quoted>(new { Count = "5" })).Count);

        await Throws<JsonException>(() => Read<int>(10.5), "$.v");
        await Throws<JsonException>(() => Read<byte>(256.0), "$.v");
        await Throws<JsonException>(() => Read<long>(9223372036854775808.0), "$.v");
        await Throws<JsonException>(() => Read<DateTime>(1773570645000), "$.v");
        await Throws<JsonException>(() => Read<DateTimeOffset>(1773570645.0), "$.v");
    }

    public async Task Json_clears_an_optional_and_names_floats_on_request()
    {
        const string Upsert = "INSERT INTO cars DOCUMENTS (:car) ON ID CONFLICT DO UPDATE";
        await Store.ExecuteAsync(Upsert, new() { ["car"] = new { _id = 1, order = AnOrder } });
        await Store.ExecuteAsync(Upsert, new() { ["car"] = new { _id = 1, order = AnOrder with { DueDay = null } } });
        Equal(1, (await Store.ExecuteAsync("SELECT * FROM cars WHERE `order`.DueDay IS NULL")).Items.Count);

        DittoJson.Options = new() { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };
        await Compare(new[] { double.NaN, double.NegativeInfinity, 1.5 });
    }

    private static void Same(string expected, string actual) =>
        Check(JsonElement.DeepEquals(JsonElement.Parse(expected), JsonElement.Parse(actual)), $"{expected}, but got {actual}");

    private async Task CompareAll(JsonSerializerOptions options)
    {
        DittoJson.Options = options;
        await Compare("é\"\n<😀");
        await Compare(true);
        await Compare(long.MinValue);
        await Compare<int?>(7);
        await Compare(0.1 + 0.2);
        await Compare(19.990m);
        await Compare(Color.SkyBlue);
        await Compare(Time);
        await Compare(new DateOnly(2026, 3, 15));
        await Compare(TimeSpan.FromMinutes(90));
        await Compare(Guid.AllBitsSet);
        await Compare(new Uri("https://example.com/a?b"));
        await Compare(new byte[] { 0, 255 });
        await Compare(new sbyte[] { -1 });
        await Compare(new[] { Color.DarkRed });
        await Compare<Animal>(Rex);
        await Compare<IShape[]>([new Circle(1.5), new Dot()]);
        await Compare(AnOrder);
        await Compare(new Quoted(1, 2.5, 0.1f, [1.5], 2.5));
        await Compare(new Tags { "a", "b" });
        await Compare(new List<int?> { 1, null, 3 });
        await Compare(Enumerable.Range(1, 3));
        await Compare(ImmutableSortedSet.Create("a", "b"));
        await Compare(new List<KeyValuePair<string, string>> { new("a", "b") });
        await Compare(new Dictionary<string, Animal> { ["MyPet"] = Rex });
        await Compare(new Dictionary<string, decimal> { ["NetTotal"] = 2.5m });
        await Compare(new Dictionary<int, string> { [-1] = "a" });
        await Compare(new Dictionary<Color, DateTime> { [Color.DarkRed] = Time });
        await Compare(new Dictionary<DateTimeOffset, bool> { [Time] = true });
        await Compare(new Hashtable { [1] = "a" });
        await Compare(JsonSerializer.Deserialize<Extended>("""{"Known":1,"OtherKey":[1.0]}"""));
        await Compare(JsonSerializer.Deserialize<Document>(Tree));
        await Compare(JsonSerializer.Deserialize<JsonNode>(Tree));
        await Compare(JsonSerializer.Deserialize<JsonValue>("1.5"));
        await Compare(JsonNode.Parse(Tree)!.AsObject());
        await Compare(JsonElement.Parse(Tree));
        await Compare(JsonDocument.Parse(Tree));
    }

    /// <summary>Stores a value in each position, finds it there by its value, and reads it back. Without an expectation, the serializer gives it.</summary>
    private async Task Compare<T>(T value, string? expected = null)
    {
        object[] holders = [new Box<T>(value), new Box<object?>(value), new List<T> { value }, new object?[] { value }];
        string stored = await ComparePositions(value, holders, expected);
        Equal(stored, await Stored(await Read<T>(value)));
    }

    private async Task<string> ComparePositions(object? value, object[] holders, string? expected)
    {
        string stored = await Stored(value);
        Equal(expected ?? stored, stored);
        Same(expected ?? JsonSerializer.Serialize(value, DittoJson.Options), stored);
        Equal($$"""[{"v":{{stored}}},{"v":{{stored}}},[{{stored}}],[{{stored}}]]""", await Stored(holders));
        Equal($$"""{"0":{{stored}}}""", await Stored(new Document { ["0"] = value }));
        // Metadata is JSON, and rejects bytes.
        if (value?.GetType() != typeof(byte[]))
        {
            Database.SmallPeerInfo.Metadata = new() { ["0"] = value };
            Same($$"""{"0":{{stored}}}""", Database.SmallPeerInfo.MetadataJsonString);
        }

        await Store.TransactionAsync(async transaction =>
        {
            Document arguments = new() { ["box"] = holders[0], ["value"] = value };
            await transaction.ExecuteAsync("INSERT INTO cars DOCUMENTS (:box), ({'v': :value})", arguments);
            Equal((stored, 2), (stored, (await transaction.ExecuteAsync("SELECT * FROM cars WHERE v = :value", arguments)).Items.Count));
            if (stored.StartsWith('{'))
            {
                await transaction.ExecuteAsync("INSERT INTO roots DOCUMENTS (:value)", arguments);
                var root = JsonNode.Parse((await transaction.ExecuteAsync("SELECT * FROM roots")).Items.Single().JsonString())!.AsObject();
                root.Remove("_id");
                Same(stored, root.ToJsonString());
            }
            return DittoTransactionCompletionAction.Rollback;
        });
        return stored;
    }

    private async Task Rejects(object value, string reason)
    {
        await Throws<DittoQueryArgumentsInvalidException>(() => Row(value), reason);
        await Throws<DittoQueryArgumentsInvalidException>(() => Row(new Document { ["list"] = new[] { value } }), "value.list[0]");
        if (DittoJson.Options.TryGetTypeInfo(typeof(Box<object>), out _))
        {
            await Throws<DittoQueryArgumentsInvalidException>(() => Row(new Box<object>(value)), reason);
        }
    }

    private async Task<DittoQueryResultItem> Row(object? value) =>
        (await Store.ExecuteAsync("SELECT :value AS v FROM system:dual", new() { ["value"] = value })).Items[0];

    private async Task<string> Stored(object? value) => (await Row(value)).JsonString()["{\"v\":".Length..^1];

    private async Task<T> Read<T>(object? value) => (await Row(value)).Deserialize<Box<T>>().Value;
}
