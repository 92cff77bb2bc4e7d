using System.Text.Json;
using System.Text.Json.Serialization;

namespace IbidSDK.Tests;

internal sealed class SavingTests : Fixture
{
    public async Task A_save_writes_only_what_differs_between_two_records()
    {
        DittoJson.Options = new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase };
        using var photo = await Store.NewAttachmentAsync(new byte[1]);
        using var retaken = await Store.NewAttachmentAsync(new byte[2]);
        await Store.ExecuteAsync("""
            ALTER SYSTEM SET schema = 'COLLECTION orders (guests COUNTER, lines LIST (dish STRING),
                seats MAP OF STRING, note STRING, tip INTEGER, due STRING, price NUMBER, photo ATTACHMENT)'
            """);
        await Store.ExecuteAsync("""
            INSERT INTO orders DOCUMENTS ({'_id': 'o1', 'guests': 2, 'lines': [{'_id': 'a', 'dish': 'pie'}],
                'seats': {'a': 'ann', 'b': 'ben'}, 'note': 'window', 'due': '2026-03-15T10:30:45Z',
                'price': 10.0, 'photo': :photo})
            """, new() { ["photo"] = photo });

        var read = (await Store.ExecuteAsync("SELECT * FROM orders")).Items[0].Deserialize<Order>()!;
        var edited = read with
        {
            Guests = read.Guests + 1,
            Lines = [read.Lines[0] with { Dish = "tart" }],
            Seats = new() { ["a"] = "ann" },
            Note = null,
            Photo = retaken,
        };

        await Store.ExecuteAsync("""
            UPDATE orders APPLY guests INCREMENT BY 5
                SET lines = array_append(lines, {'_id': 'b', 'dish': 'tea'}), seats.c = 'cy', tip = 3
            """);
        await Store.ExecuteAsync(
            "UPDATE orders APPLY CHANGES FROM :read TO :edited WHERE _id = :id", new() { ["read"] = read, ["edited"] = edited, ["id"] = read.Id });

        var saved = await Store.ExecuteAsync("""
            SELECT [guests, lines[0].dish, lines[1].dish, seats, coalesce(note, 'none'), tip, due, price / 4,
                photo.len] AS saved FROM orders
            """);
        Equal("""{"saved":[8,"tart","tea",{"a":"ann","c":"cy"},"none",3,"2026-03-15T10:30:45Z",2.5,2]}""", saved.Items[0].JsonString());
    }

    private sealed record Line([property: JsonPropertyName("_id")] string Id, string Dish);

    private sealed record Order(
        [property: JsonPropertyName("_id")] string Id,
        long Guests,
        List<Line> Lines,
        Dictionary<string, string> Seats,
        string? Note,
        int Tip,
        DateTimeOffset Due,
        decimal Price,
        object Photo);
}
