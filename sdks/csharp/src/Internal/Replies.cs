using System.Buffers.Binary;

namespace IbidSDK.Internal;

/// <summary>Reads the fields of decoded answers, which hosts/native/include/ibid-calls.md describes.</summary>
internal static class Replies
{
    public static T Get<T>(this object? map, string name) => (T)((Fields)map!).GetValueOrDefault(name)!;

    public static List<T> GetList<T>(this object? map, string name, Func<object?, T> convert) =>
        [.. (map.Get<List<object?>?>(name) ?? []).Select(convert)];

    /// <summary>Returns the constant that a field names, or the default one for a name of a newer library.</summary>
    public static T GetEnum<T>(this object? map, string name)
        where T : struct, Enum => Enum.TryParse(map.Get<string?>(name), out T constant) ? constant : default;

    /// <summary>Splits the field "rows", in which each row follows its length.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> GetRows(this object? map)
    {
        ReadOnlyMemory<byte> rest = map.Get<byte[]>("rows");
        while (!rest.IsEmpty)
        {
            int length = BinaryPrimitives.ReadInt32BigEndian(rest.Span);
            yield return rest.Slice(4, length);
            rest = rest[(4 + length)..];
        }
    }
}
