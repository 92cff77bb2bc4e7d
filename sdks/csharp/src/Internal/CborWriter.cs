using System.Buffers.Binary;
using System.Collections;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using IbidSDK.Store;

namespace IbidSDK.Internal;

/// <summary>The arguments of a statement. They travel as a byte string, so that the request adds no level of nesting.</summary>
internal sealed record EncodedArguments(ReadOnlyMemory<byte> Cbor, IReadOnlyList<AttachmentHandle> Attachments);

/// <summary>An argument of a call to which <see cref="DittoJson.Options"/> applies, such as metadata.</summary>
internal sealed record AppValue(object Value)
{
    public static AppValue? Of(object? value) => value is null ? null : new(value);
}

/// <summary>Encodes requests, and the app's values in them. It writes the common types itself, as the serializer would, unless the app converts them.</summary>
internal sealed class CborWriter
{
    /// <summary>Stops a cycle. The library checks its own, lower limit.</summary>
    public const int DepthMax = 512;

    private const int PathLengthMax = 200;
    private const byte Break = 0xff;
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private readonly JsonMapping mapping = DittoJson.Mapping;
    private byte[] buffer = new byte[128];
    private int length;
    private ImmutableList<AttachmentHandle> attachments = [];

    /// <summary>The name of the innermost field that is being written.</summary>
    private string? fieldName;

    /// <summary>Whether the value that is being written is the SDK's own or comes from the database, so that the app's options do not apply.</summary>
    private bool isLiteral;

    /// <summary>The path of a value that has failed, such as ".car.doors[2]". It grows as the exception leaves each level.</summary>
    private string failedPath = "";

    /// <summary>Returns the map of a call's arguments, without those that are null.</summary>
    public static ReadOnlySpan<byte> EncodeRequest(string method, scoped ReadOnlySpan<(string Name, object? Value)> arguments)
    {
        var writer = new CborWriter { isLiteral = true };
        writer.WriteByte(0xbf);
        foreach (var (name, value) in arguments)
        {
            if (value is not null)
            {
                writer.WriteText(name);
                try
                {
                    writer.Write(value, 0);
                }
                catch (Exception cause) when (IsRejection(cause))
                {
                    throw writer.Failure("validation/invalid", $"the {name} of {method}", cause);
                }
            }
        }
        writer.WriteByte(Break);
        return writer.buffer.AsSpan(0, writer.length);
    }

    [return: NotNullIfNotNull(nameof(arguments))]
    public static EncodedArguments? EncodeArguments(Fields? arguments) =>
        arguments is null ? null : Encode(arguments, static (writer, fields) => writer.WriteMap(fields, null, 1));

    public static EncodedArguments EncodeLiteral(object? value) => Encode(value, static (writer, value) => writer.WriteAs(isLiteral: true, value, 0));

    private static EncodedArguments Encode<T>(T value, Action<CborWriter, T> write)
    {
        var writer = new CborWriter();
        try
        {
            write(writer, value);
        }
        catch (Exception cause) when (IsRejection(cause))
        {
            throw writer.Failure("query/arguments-invalid", "the arguments of a statement", cause);
        }
        return new(writer.buffer.AsMemory(0, writer.length), writer.attachments);
    }

    private static bool IsRejection(Exception cause) =>
        cause is ArgumentException or NotSupportedException or JsonException or InvalidOperationException or FormatException or OverflowException;

    private DittoException Failure(string code, string subject, Exception cause)
    {
        string path = (failedPath + (cause as JsonException)?.Path?.TrimStart('$')).TrimStart('.');
        string place = path.Length == 0 ? "" : $" in the field {(path.Length > PathLengthMax ? $"{path[..PathLengthMax]}..." : path)}";
        return Errors.Of(code, $"Encoding {subject} failed{place}: {cause.Message}", cause);
    }

    /// <summary>Adds a step to the path of a failure. As a filter that catches nothing, it costs a value that succeeds no time.</summary>
    private bool NoteFailure(string step)
    {
        failedPath = step + failedPath;
        return false;
    }

    private void WriteAs(bool isLiteral, object? value, int depth)
    {
        (bool outer, this.isLiteral) = (this.isLiteral, isLiteral);
        Write(value, depth);
        this.isLiteral = outer;
    }

    private void Write(object? value, int depth)
    {
        if (!isLiteral && value is not null && mapping.Converts(value.GetType()))
        {
            WriteSerialized(value, depth + 1);
        }
        else
        {
            WriteUnconverted(value, depth);
        }
    }

    private void WriteUnconverted(object? value, int depth)
    {
        if (++depth > DepthMax)
        {
            throw new ArgumentException("A value contains itself, or is nested too deeply");
        }
        var keyPolicy = isLiteral ? null : mapping.KeyPolicy;
        switch (value)
        {
            case null: WriteByte(0xf6); break;
            case string text: WriteText(text); break;
            case bool flag: WriteByte(flag ? (byte)0xf5 : (byte)0xf4); break;
            case int or long or short or sbyte or uint or ushort or byte: WriteInteger(((IConvertible)value).ToInt64(null)); break;
            case ulong number: WriteInteger(number <= long.MaxValue ? (long)number : throw TooLarge(number)); break;
            case BigInteger number: WriteInteger(number.GetBitLength() < 64 ? (long)number : throw TooLarge(number)); break;
            case double number: WriteFloat(number); break;
            case float number: WriteFloat(number); break;
            case EncodedArguments arguments: WriteBytes(arguments.Cbor.Span); break;
            case Fields fields when fields.GetType() == typeof(Fields): WriteMap(fields, keyPolicy, depth); break;
            case AppValue app: WriteAs(isLiteral: false, app.Value, depth); break;
            // To the runtime, an array of sbyte or of a small enum is also one of byte.
            case byte[] bytes when bytes.GetType() == typeof(byte[]): WriteBytes(bytes); break;
            case ReadOnlyMemory<byte> bytes: WriteBytes(bytes.Span); break;
            case Memory<byte> bytes: WriteBytes(bytes.Span); break;
            case ArraySegment<byte> bytes: WriteBytes(bytes); break;
            case DittoAttachment attachment: WriteAttachment(attachment, depth); break;
            case DittoDocumentId id: WriteAs(isLiteral || id.IsStored, id.Value, depth); break;
            case JsonElement element: WriteJson(element, null, depth); break;
            case JsonDocument document: WriteJson(document.RootElement, null, depth); break;
            case JsonObject node: WriteMap(node, null, depth); break;
            case JsonArray node: WriteList(node, depth); break;
            case JsonValue node when node.TryGetValue(out object? inner) && inner is string or double or float or DateTime or DateTimeOffset:
                WriteUnconverted(inner, depth);
                break;
            case JsonValue node: WriteJson(JsonElement.Parse(node.ToJsonString()), null, depth); break;
            case decimal number: WriteUnconverted(JsonValue.Create(number), depth); break;
            case Guid guid: WriteText(guid.ToString()); break;
            case DateTime time: WriteTime(time); break;
            case DateTimeOffset time: WriteTime(time.UtcDateTime); break;
            case IEnumerable token when NewtonsoftTokens.IsToken(token.GetType()): WriteToken(token, depth); break;
            case IEnumerable collection when !isLiteral && mapping.Serializes(collection): WriteSerialized(value, depth); break;
            case IEnumerable<KeyValuePair<string, object?>> entries: WriteMap(entries, keyPolicy, depth); break;
            case IDictionary dictionary: WriteMap(EntriesOf(dictionary), keyPolicy, depth); break;
            case Array { Rank: > 1 }: throw new NotSupportedException("An array of several dimensions would lose its shape. Pass an array of arrays");
            case IEnumerable items: WriteList(items, depth); break;
            default: WriteSerialized(value, depth); break;
        }
    }

    private void WriteSerialized(object value, int depth)
    {
        var serialized = mapping.Serialize(value);
        WriteJson(serialized.Json, serialized, depth);
    }

    private void WriteToken(object token, int depth)
    {
        switch (NewtonsoftTokens.KindOf(token))
        {
            case "Object": WriteMap(NewtonsoftTokens.FieldsOf(token), null, depth); break;
            case "Array": WriteList(NewtonsoftTokens.ItemsOf(token), depth); break;
            case "Raw": WriteJson(JsonElement.Parse(FormattableString.Invariant($"{NewtonsoftTokens.ValueOf(token) ?? "null"}")), null, depth); break;
            case "Property" or "Constructor" or "Comment": throw new NotSupportedException($"Newtonsoft's {NewtonsoftTokens.KindOf(token)} is no JSON value");
            default: Write(NewtonsoftTokens.ValueOf(token), depth); break;
        }
    }

    /// <summary>Writes the text of JavaScript's Date, whose fixed width makes it sort. A time of an unspecified kind is no instant, and gets no zone.</summary>
    private void WriteTime(DateTime time)
    {
        if (time.Ticks % TimeSpan.TicksPerMillisecond != 0)
        {
            Warnings.LogOnce($"The time in the field {fieldName} is stored without its fraction of a millisecond");
        }
        var written = time.Kind == DateTimeKind.Local ? time.ToUniversalTime() : time;
        WriteText(written.ToString("yyyy-MM-dd'T'HH:mm:ss.fffK", CultureInfo.InvariantCulture));
    }

    /// <summary>Returns the double of a number, and rejects a decimal whose digits that would change.</summary>
    private static double FloatOf(JsonElement element)
    {
        if (!element.TryGetDouble(out double number) || !double.IsFinite(number))
        {
            throw new ArgumentException($"No float holds the number {element}");
        }
        if (element.GetRawText().AsSpan().ContainsAny("eE") || !element.TryGetDecimal(out decimal given))
        {
            return number;
        }
        bool Keeps(string format) =>
            decimal.TryParse(number.ToString(format, CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture, out decimal kept) && kept == given;
        return Keeps("R") || Keeps("G17") ? number : throw new ArgumentException($"The decimal {element} has more digits than a float holds. Round it, or store a string");
    }

    private static ArgumentException TooLarge(object number) => new($"The integer {number} does not fit into 64 signed bits");

    /// <summary>Returns the entries of a dictionary whose keys are strings, or whose type a trimmed app has not named.</summary>
    private static IEnumerable<KeyValuePair<string, object?>> EntriesOf(IDictionary dictionary)
    {
        foreach (DictionaryEntry entry in dictionary)
        {
            yield return entry.Key is string or Guid or int or long or short or sbyte or uint or ulong or ushort or byte
                ? new(Convert.ToString(entry.Key, CultureInfo.InvariantCulture)!, entry.Value)
                : throw new NotSupportedException($"The key {entry.Key} needs a JsonSerializerContext in DittoJson.Options that knows {dictionary.GetType()}");
        }
    }

    /// <summary>Writes JSON, whose strings may be placeholders if the serializer has produced it.</summary>
    private void WriteJson(JsonElement element, SerializedValue? origin, int depth)
    {
        if (++depth > DepthMax)
        {
            throw new ArgumentException("A value is nested too deeply");
        }
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                WriteMap(element.EnumerateObject().Select(field => KeyValuePair.Create(field.Name, new JsonPart(field.Value, origin))), null, depth);
                break;
            case JsonValueKind.Array: WriteList(element.EnumerateArray().Select(item => new JsonPart(item, origin)), depth); break;
            case JsonValueKind.String when element.GetString() is { } text: WriteUnconverted(origin?.Resolve(text) ?? text, depth); break;
            case JsonValueKind.Number when element.GetRawText().AsSpan().ContainsAny(".eE"): WriteFloat(FloatOf(element)); break;
            case JsonValueKind.Number: WriteInteger(element.TryGetInt64(out long number) ? number : throw TooLarge(element)); break;
            case JsonValueKind.True or JsonValueKind.False: WriteUnconverted(element.GetBoolean(), depth); break;
            default: WriteUnconverted(null, depth); break;
        }
    }

    private void WriteMap<T>(IEnumerable<KeyValuePair<string, T>> entries, JsonNamingPolicy? keyPolicy, int depth)
    {
        WriteByte(0xbf);
        string? outer = fieldName;
        foreach (var (key, value) in entries)
        {
            try
            {
                WriteText(fieldName = keyPolicy?.ConvertName(key) ?? key);
                WriteMember(value, depth);
            }
            catch (Exception) when (NoteFailure($".{key}"))
            {
                throw;
            }
        }
        fieldName = outer;
        WriteByte(Break);
    }

    private void WriteList(IEnumerable items, int depth)
    {
        WriteByte(0x9f);
        int index = 0;
        foreach (object? item in items)
        {
            try
            {
                WriteMember(item, depth);
                index++;
            }
            catch (Exception) when (NoteFailure($"[{index}]"))
            {
                throw;
            }
        }
        WriteByte(Break);
    }

    private void WriteMember(object? value, int depth)
    {
        if (value is JsonPart part)
        {
            WriteJson(part.Element, part.Origin, depth);
        }
        else
        {
            Write(value, depth);
        }
    }

    private void WriteAttachment(DittoAttachment attachment, int depth)
    {
        if (attachment.Handle.IsDisposed)
        {
            throw new ArgumentException($"The attachment {attachment.Id} is disposed of, so its content may be gone");
        }
        attachments = attachments.Add(attachment.Handle);
        WriteAs(isLiteral: true, attachment.Token, depth);
    }

    private void WriteInteger(long number) => WriteHead(number < 0 ? 1 : 0, number < 0 ? ~number : number);

    private void WriteFloat(double number)
    {
        WriteByte(0xfb);
        BinaryPrimitives.WriteDoubleBigEndian(Append(8), number);
    }

    private void WriteText(string text)
    {
        int count = StrictUtf8.GetByteCount(text);
        WriteHead(3, count);
        StrictUtf8.GetBytes(text, Append(count));
    }

    private void WriteBytes(ReadOnlySpan<byte> bytes)
    {
        WriteHead(2, bytes.Length);
        bytes.CopyTo(Append(bytes.Length));
    }

    private void WriteHead(int majorType, long argument)
    {
        var (info, size) = argument switch
        {
            < 24 => ((int)argument, 0),
            <= byte.MaxValue => (24, 1),
            <= ushort.MaxValue => (25, 2),
            <= uint.MaxValue => (26, 4),
            _ => (27, 8),
        };
        WriteByte((byte)((majorType << 5) | info));
        while (size-- > 0)
        {
            WriteByte((byte)(argument >> (8 * size)));
        }
    }

    private void WriteByte(byte value) => Append(1)[0] = value;

    private Span<byte> Append(int count)
    {
        if (count > buffer.Length - length)
        {
            long needed = (long)length + count;
            Array.Resize(ref buffer, needed <= Array.MaxLength / 2 ? (int)needed * 2 : throw new ArgumentException("The value exceeds 1 GiB"));
        }
        length += count;
        return buffer.AsSpan(length - count, count);
    }

    /// <summary>A member of a JSON object or array, to which no converter applies any more.</summary>
    private sealed record JsonPart(JsonElement Element, SerializedValue? Origin);
}
