using System.Buffers;
using System.Buffers.Binary;

namespace IbidSDK.Store;

/// <summary>How one list of rows became the next.</summary>
/// <param name="Insertions">The positions of new rows in the new list.</param>
/// <param name="Deletions">The positions of removed rows in the old list.</param>
/// <param name="Updates">The positions of changed rows in the new list.</param>
/// <param name="Moves">The old and the new position of each moved row.</param>
public sealed record DittoDiff(List<int> Insertions, List<int> Deletions, List<int> Updates, List<(int From, int To)> Moves)
{
    internal static DittoDiff Of(object? diff) => new(
        diff.GetList("insertions", PositionOf),
        diff.GetList("deletions", PositionOf),
        diff.GetList("updates", PositionOf),
        diff.GetList("moves", move => (PositionOf(((List<object>)move!)[0]), PositionOf(((List<object>)move)[1]))));

    internal static int PositionOf(object? number) => (int)(long)number!;
}

/// <summary>Compares each list of rows with the one before, by their ids.</summary>
public sealed class DittoDiffer : IDisposable
{
    /// <summary>The number of old rows among which a row is sought.</summary>
    private const int Lookahead = 64;

    private DittoQueryResultItem[] last = [];

    /// <summary>Returns the changes since the last call. The first call reports all rows as insertions.</summary>
    public DittoDiff Diff(IEnumerable<DittoQueryResultItem> items)
    {
        DittoQueryResultItem[] next = [.. items];
        ReadOnlySpan<DittoQueryResultItem> old = Interlocked.Exchange(ref last, next);
        ArrayBufferWriter<byte> before = new(), after = new();
        int shared = 0;
        foreach (var item in next)
        {
            int skipped = Find(old, item);
            if (skipped != 0)
            {
                EndRun();
            }
            if (skipped < 0)
            {
                WriteRows(after, [item]);
                continue;
            }
            WriteRows(before, old[..skipped]);
            old = old[(skipped + 1)..];
            shared++;
        }
        EndRun();
        WriteRows(before, old);
        return DittoDiff.Of(Client.Process.Call("results.diff", ("before", before.WrittenMemory), ("after", after.WrittenMemory)));

        // A negative length replaces each run of rows that an observer has kept in the same memory.
        void EndRun()
        {
            if (shared > 0)
            {
                WriteLength(before, -shared);
                WriteLength(after, -shared);
                shared = 0;
            }
        }
    }

    /// <summary>Drops the last list.</summary>
    public void Dispose() => last = [];

    private static int Find(ReadOnlySpan<DittoQueryResultItem> old, DittoQueryResultItem item)
    {
        for (int i = 0; i < Math.Min(old.Length, Lookahead); i++)
        {
            if (old[i] == item || old[i].Cbor.Equals(item.Cbor))
            {
                return i;
            }
        }
        return -1;
    }

    private static void WriteRows(ArrayBufferWriter<byte> rows, ReadOnlySpan<DittoQueryResultItem> items)
    {
        foreach (var item in items)
        {
            WriteLength(rows, item.Cbor.Length);
            rows.Write(item.Cbor.Span);
        }
    }

    private static void WriteLength(ArrayBufferWriter<byte> rows, int length)
    {
        BinaryPrimitives.WriteInt32BigEndian(rows.GetSpan(sizeof(int)), length);
        rows.Advance(sizeof(int));
    }
}
