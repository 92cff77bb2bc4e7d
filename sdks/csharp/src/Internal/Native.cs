using System.Runtime.InteropServices;
using System.Text.Json;

namespace IbidSDK.Internal;

/// <summary>What the functions of ibid.h return.</summary>
internal enum Status
{
    Reply,
    Error,
    Event,
    Pending,
    Closed,
}

/// <summary>A decoded answer of the library.</summary>
internal readonly record struct Message(Status Status, object? Body = null)
{
    public DittoException Failure => Status == Status.Closed ? Errors.Closed() : Errors.Of((Fields)Body!);
}

/// <summary>The functions of ibid.h. No pointer leaves this class.</summary>
internal static unsafe partial class Native
{
    private const string Library = "ibid";

    private readonly record struct Bytes(nint Data, nuint Length);

    public static ulong OpenQueue()
    {
        ulong queue = 0;
        Start(() => (ibid_queue_open(out queue, out var error), error));
        return queue;
    }

    public static void SetHeapLimit(ulong bytes) => Start(() => (ibid_set_heap_limit(bytes, out var error), error));

    public static Message Call(ulong queue, string method, ReadOnlySpan<byte> request) =>
        Take(ibid_call(queue, method, request, (nuint)request.Length, out var answer), answer);

    public static Message Send(ulong queue, ulong id, string method, ReadOnlySpan<byte> request) =>
        Take(ibid_send(queue, id, method, request, (nuint)request.Length, out var answer), answer);

    public static Message Watch(ulong queue, ulong id, string method, ReadOnlySpan<byte> request) =>
        Take(ibid_watch(queue, id, method, request, (nuint)request.Length, out var answer), answer);

    public static Message Next(ulong queue, out ulong id) => Take(ibid_next(queue, -1, out id, out var message), message);

    [LibraryImport(Library, EntryPoint = "ibid_cancel")]
    public static partial void Cancel(ulong queue, ulong id);

    [LibraryImport(Library, EntryPoint = "ibid_queue_close")]
    public static partial void CloseQueue(ulong queue);

    /// <summary>Calls a function that may be the first, and so loads the library and reports its error in JSON.</summary>
    private static void Start(Func<(Status, Bytes)> function)
    {
        try
        {
            var (status, error) = function();
            string? json = Marshal.PtrToStringUTF8(error.Data);
            ibid_free(error.Data);
            if (status == Status.Error)
            {
                var failure = json is null ? throw Errors.OutOfMemory() : JsonElement.Parse(json);
                throw Errors.Of(failure.GetProperty("code").ToString(), failure.GetProperty("message").ToString());
            }
        }
        catch (DllNotFoundException cause)
        {
            string file = OperatingSystem.IsWindows() ? "ibid.dll" : OperatingSystem.IsMacOS() ? "libibid.dylib" : "libibid.so";
            string problem = $"Loading {file} on {RuntimeInformation.RuntimeIdentifier} failed. "
                + "Use a package that was built for this platform, and ship the whole output of dotnet publish";
            throw Errors.Of("sdk/unsupported", $"{problem}: {cause.Message}", cause);
        }
    }

    private static Message Take(Status status, Bytes bytes)
    {
        if (bytes.Data == 0)
        {
            return status == Status.Error ? Errors.AsMessage(Errors.OutOfMemory()) : new Message(status);
        }
        try
        {
            return new Message(status, CborReader.Decode(new ReadOnlySpan<byte>((void*)bytes.Data, (int)bytes.Length)));
        }
        catch (OutOfMemoryException)
        {
            return Errors.AsMessage(Errors.OutOfMemory());
        }
        finally
        {
            ibid_free(bytes.Data);
        }
    }

    [LibraryImport(Library)]
    private static partial Status ibid_set_heap_limit(ulong bytes, out Bytes error);

    [LibraryImport(Library)]
    private static partial Status ibid_queue_open(out ulong queue, out Bytes error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial Status ibid_call(ulong queue, string method, ReadOnlySpan<byte> request, nuint length, out Bytes answer);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial Status ibid_send(ulong queue, ulong id, string method, ReadOnlySpan<byte> request, nuint length, out Bytes answer);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial Status ibid_watch(ulong queue, ulong id, string method, ReadOnlySpan<byte> request, nuint length, out Bytes error);

    [LibraryImport(Library)]
    private static partial Status ibid_next(ulong queue, int timeoutMs, out ulong id, out Bytes message);

    [LibraryImport(Library)]
    private static partial void ibid_free(nint data);
}
