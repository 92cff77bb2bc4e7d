using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace IbidSDK.Tests;

internal sealed record Car([property: JsonPropertyName("_id")] string Id, double Price, long Serial, byte[] Key, [property: JsonIgnore] int Hidden = 0);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Car))]
internal sealed partial class CarContext : JsonSerializerContext;

internal sealed class ValueTests : Fixture
{
    public static void Each_error_code_has_the_exception_of_its_category()
    {
        string[] rows = File.ReadAllLines(Environment.GetEnvironmentVariable("IBID_ERROR_CODES")!)[1..];
        Check(rows.Length > 40);
        foreach (string[] row in rows.Select(row => row.Split('\t')))
        {
            var failure = Errors.Of(row[0], "message");
            string category = failure switch
            {
                // In Ditto's .NET API the failures of attachments stand beside those of the store.
                DittoStoreException or DittoAttachmentException or DittoFailedToCreateAttachmentException => "Store",
                _ when failure.GetType() == typeof(DittoException) => "Unknown",
                _ => failure.GetType().Name["Ditto".Length..^"Exception".Length],
            };
            Equal((row[0], row[1].ToUpperInvariant()), (failure.Code, category.ToUpperInvariant()));
        }
        Check(Errors.Of("store/from-the-future", "") is DittoStoreException);
    }

    public async Task A_value_is_the_same_in_an_object_and_in_a_dictionary()
    {
        var time = new DateTime(2026, 1, 2, 3, 4, 5, DateTimeKind.Utc);
        object[] values = [2.0, -0.0, 5e-324, 0.1 + 0.2, 0.1f, long.MinValue, (byte)7, 2.50m, new byte[] { 0, 255 }, time, Guid.Empty, DayOfWeek.Monday, 'c'];
        await Insert(new { _id = 1, values });
        await Insert(new Document { ["_id"] = 2, ["values"] = values });

        var items = (await Store.ExecuteAsync("SELECT * FROM cars ORDER BY _id")).Items;
        object[] expected = [2.0, -0.0, 5e-324, 0.1 + 0.2, (double)0.1f, long.MinValue, 7L, 2.5, "00FF", "2026-01-02T03:04:05.000Z", $"{Guid.Empty}", 1L, "c"];
        Equal(2, items.Count);
        foreach (var read in items.Select(item => (List<object>)item.Value["values"]))
        {
            Check(read.Select(value => value is byte[] bytes ? Convert.ToHexString(bytes) : value).SequenceEqual(expected));
            Check(double.IsNegative((double)read[1]));
        }
    }

    public async Task A_time_in_an_object_comes_back_as_the_same_instant()
    {
        var at = new DateTimeOffset(2026, 1, 2, 12, 4, 5, 60, TimeSpan.FromHours(9));
        await Insert(new { _id = "a", at, local = at.LocalDateTime, wall = at.DateTime });
        var item = (await Store.ExecuteAsync("SELECT at, local, wall FROM cars")).Items[0];
        Equal("""{"at":"2026-01-02T03:04:05.060Z","local":"2026-01-02T03:04:05.060Z","wall":"2026-01-02T12:04:05.060"}""", item.JsonString());
        Equal(at, item.Deserialize<Dictionary<string, DateTimeOffset>>()!["at"]);
    }

    public async Task A_number_in_an_object_is_not_rounded()
    {
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { total = 12345678901234567.89m }), "total");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { serial = System.Numerics.BigInteger.Pow(2, 63) }), "serial");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { serial = UInt128.MaxValue }), "serial");
    }

    public async Task Json_values_keep_their_kinds_of_numbers()
    {
        const string Json = """{"_id":"a","list":[1,1.0,null,true,"x"]}""";
        await Insert(JsonElement.Parse(Json));
        await Insert(new JsonObject { ["_id"] = "b", ["list"] = new JsonArray(1, 1.0, null, true, JsonNode.Parse("\"x\"")) });
        var items = (await Store.ExecuteAsync("SELECT * FROM cars ORDER BY _id")).Items;
        Equal((Json, Json.Replace("\"a\"", "\"b\"")), (items[0].JsonString(), items[1].JsonString()));
    }

    public async Task A_trimmed_app_maps_its_types_with_a_context()
    {
        var former = DittoJson.Options;
        DittoJson.Options = CarContext.Default.Options;
        try
        {
            await Insert(new Car("a", 2.0, long.MaxValue, [1, 2], Hidden: 5));
            await Insert(new Document { ["_id"] = Guid.Empty, ["at"] = DateTimeOffset.UnixEpoch, ["price"] = 1.5m });
            var item = (await Store.ExecuteAsync("SELECT * FROM cars WHERE _id = 'a'")).Items[0];
            Equal("""{"_id":"a","key":"AQI=","price":2.0,"serial":9223372036854775807}""", item.JsonString());
            Check(item.Value["key"] is byte[] && item.Deserialize<Car>() is { Id: "a", Serial: long.MaxValue, Key: [1, 2] });
            await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { _id = "b" }), "JsonSerializerContext");
        }
        finally
        {
            DittoJson.Options = former;
        }
    }

    public async Task A_value_that_cannot_be_stored_fails_only_its_statement()
    {
        var cycle = new Document();
        cycle["self"] = cycle;
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(cycle), "contains itself");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new Document { ["n"] = (ulong)long.MaxValue + 1 }), "9223372036854775808");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { n = ulong.MaxValue }), "64 signed bits");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new Document { ["text"] = "\ud800" }), "D800");
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new Dictionary<int[], int> { [[1]] = 2 }), "key");
        await Insert(new Document { ["_id"] = (ulong)long.MaxValue });
        Equal($"{long.MaxValue}", await Ids());
    }

    public async Task Mutated_ids_compare_by_value_and_are_arguments()
    {
        var id = (await Insert(new { _id = new { shop = 1, key = "k" } })).MutatedDocumentIds[0];
        Equal(new DittoDocumentId(new Document { ["key"] = "k", ["shop"] = 1 }), id);
        Check(!new DittoDocumentId(1).Equals(new DittoDocumentId("1")));
        Equal(1, (await Store.ExecuteAsync("SELECT * FROM cars WHERE _id = :id", new() { ["id"] = id })).Items.Count);
    }

    public async Task An_attachment_in_an_object_is_read_back_in_pieces()
    {
        byte[] content = new byte[(1024 * 1024) + 1];
        new Random(1).NextBytes(content);
        using (var created = await Store.NewAttachmentAsync(content, new() { ["name"] = "pie" }))
        {
            await Store.ExecuteAsync("INSERT INTO COLLECTION cars (photo ATTACHMENT) DOCUMENTS (:car)", new() { ["car"] = new { photo = created } });
        }
        var token = (Document)(await Store.ExecuteAsync("SELECT * FROM cars")).Items[0].Value["photo"];
        var photo = await Store.FetchAttachmentAsync(token);
        Check(photo.Data().SequenceEqual(content) && (await photo.DataAsync()).SequenceEqual(content));
        Equal("pie", photo.Metadata["name"]);
        using var stream = photo.Stream;
        stream.Seek(-1, SeekOrigin.End);
        Equal(((int)content[^1], -1), (stream.ReadByte(), stream.ReadByte()));

        photo.Dispose();
        await Fails("store/attachment-not-found", () => photo.Data());
        await Throws<DittoQueryArgumentsInvalidException>(() => Insert(new { photo }), "disposed of");
        await Throws<DittoAttachmentException>(() => Store.FetchAttachmentAsync([]));
    }
}
