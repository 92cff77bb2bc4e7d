using System.Diagnostics.CodeAnalysis;

namespace IbidSDK.Store;

/// <summary>The result of a statement. It is a copy in managed memory, and stays readable after its disposal and the database's.</summary>
public sealed class DittoQueryResult : IDisposable
{
    private readonly byte[]? ids;
    private readonly ulong? commit;
    private readonly DittoTransaction? transaction;

    internal DittoQueryResult(List<DittoQueryResultItem> items) => Items = items;

    internal DittoQueryResult(object? reply, DittoTransaction? transaction = null)
    {
        Items = [];
        foreach (var row in reply.GetRows())
        {
            Items.Add(new(row));
        }
        ids = reply.Get<byte[]?>("ids");
        commit = (ulong?)reply.Get<long?>("commit");
        this.transaction = transaction;
    }

    /// <summary>The rows. An observer's results of more than 1,000 rows share their unchanged items, so do not modify their values.</summary>
    public List<DittoQueryResultItem> Items { get; }

    /// <summary>The ids of the documents that the statement has written.</summary>
    public List<DittoDocumentId> MutatedDocumentIds =>
        field ??= ids is null ? [] : ((List<object>)CborReader.Decode(ids)!).ConvertAll(id => new DittoDocumentId(id) { IsStored = true });

    /// <summary>The commit of a mutation, or null for a read. A mutation in a transaction has it once that has committed.</summary>
    public ulong? CommitID => ids is null ? null : commit ?? transaction?.CommitID;

    /// <summary>Does nothing, since a result holds no resource.</summary>
    public void Dispose()
    {
    }
}

/// <summary>A row, which is decoded on demand.</summary>
public sealed class DittoQueryResultItem : IDisposable
{
    private Fields? value;

    internal DittoQueryResultItem(ReadOnlyMemory<byte> cbor) => Cbor = cbor;

    /// <summary>The fields. A value is null, a bool, long, double, string or byte[], or a List or Dictionary of such values.</summary>
    public Fields Value => value ??= (Fields)CborReader.Decode(Cbor.Span)!;

    /// <summary>Whether <see cref="Value"/> has been decoded.</summary>
    public bool IsMaterialized => value is not null;

    internal ReadOnlyMemory<byte> Cbor { get; }

    /// <summary>Decodes <see cref="Value"/> now.</summary>
    public void Materialize() => _ = Value;

    /// <summary>Drops the decoded <see cref="Value"/>, to save memory.</summary>
    public void Dematerialize() => value = null;

    /// <summary>Returns the row as CBOR.</summary>
    public byte[] CborData() => Cbor.ToArray();

    /// <summary>Returns the row as compact JSON, in which bytes are base64.</summary>
    public string JsonString() => (string)Client.Process.Call("json.write", ("cbor", Cbor))!;

    /// <summary>Returns the row as one of the app's types, by <see cref="DittoJson.Options"/>. An integer type also reads a whole float.</summary>
    /// <exception cref="System.Text.Json.JsonException">The row does not fit the type.</exception>
    public T Deserialize<T>() => DittoJson.Mapping.Deserialize<T>(JsonString())!;

    /// <inheritdoc cref="Dematerialize"/>
    public void Dispose() => Dematerialize();
}

/// <summary>The id of a document, which may also be an argument of a statement.</summary>
public sealed class DittoDocumentId(object value) : IEquatable<DittoDocumentId>
{
    /// <summary>The id, such as a string, a long or a Dictionary.</summary>
    public object Value { get; } = value ?? throw new ArgumentNullException(nameof(value));

    /// <summary>The id if it is a string, and otherwise null.</summary>
    [SuppressMessage("Naming", "CA1720", Justification = "Ditto's API has this name.")]
    public string? String => Value as string;

    /// <summary>The id if it is a string, and otherwise the empty string.</summary>
    public string StringValue => String ?? "";

    /// <summary>Whether the value comes from the database, so that no converter may change it again.</summary>
    internal bool IsStored { get; init; }

    /// <summary>Returns the id if it is a string, and otherwise its JSON.</summary>
    public override string ToString() => String ?? DittoJson.ToJson(Value);

    /// <inheritdoc/>
    public bool Equals(DittoDocumentId? other) => other is not null && String == other.String && ToString() == other.ToString();

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as DittoDocumentId);

    /// <inheritdoc/>
    public override int GetHashCode() => ToString().GetHashCode(StringComparison.Ordinal);
}
