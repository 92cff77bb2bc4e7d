global using IbidSDK.Exceptions;
global using IbidSDK.Store;
global using Document = System.Collections.Generic.Dictionary<string, object?>;

using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace IbidSDK.Tests;

/// <summary>Gives each test a folder, a database and assertions.</summary>
internal abstract class Fixture : IDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly List<Ditto> opened = [];

    protected string Folder { get; } = Directory.CreateTempSubdirectory("ibid-").FullName;

    protected Ditto Database => field ??= Open("main");

    protected DittoStore Store => Database.Store;

    public void Dispose()
    {
        DittoJson.Options = new();
        opened.ForEach(database => database.Dispose());
        Directory.Delete(Folder, recursive: true);
    }

    protected static void Check(bool condition, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        if (!condition)
        {
            throw new InvalidOperationException($"Expected {text}");
        }
    }

    protected static void Equal<T>(T expected, T actual) => Check(Equals(expected, actual), $"{expected}, but got {actual}");

    protected static async Task<T> Throws<T>(Func<Task> action, string part = "")
        where T : Exception
    {
        try
        {
            await action();
        }
        catch (T failure) when (failure.Message.Contains(part))
        {
            return failure;
        }
        throw new InvalidOperationException($"Expected a {typeof(T).Name}");
    }

    protected static async Task Fails(string code, Action action) => Equal(code, (await Throws<DittoException>(() => Task.Run(action))).Code);

    /// <summary>Returns whether the library still has the handle of an attachment, which the app may have disposed of.</summary>
    protected bool IsKept(ulong handle)
    {
        try
        {
            return Store.Client.Call("attachments.read", ("handle", handle)) is byte[];
        }
        catch (DittoAttachmentException)
        {
            return false;
        }
    }

    protected static async Task Until(Func<bool> condition)
    {
        using var deadline = new CancellationTokenSource(Limit);
        while (!condition())
        {
            await Task.Delay(50, deadline.Token);
        }
    }

    protected DittoConfig Config(string name) => new("tests", new DittoConfigConnect.SmallPeersOnly(), Path.Combine(Folder, name));

    protected Ditto Open(string name) => Open(Config(name));

    protected Ditto Open(DittoConfig config)
    {
        opened.Add(Ditto.Open(config));
        opened[^1].TransportConfig = new();
        return opened[^1];
    }

    protected Task<DittoQueryResult> Insert(object car, IDittoQueryExecuting? target = null) =>
        (target ?? Store).ExecuteAsync("INSERT INTO cars DOCUMENTS (:car)", new() { ["car"] = car });

    protected async Task<string> Ids() =>
        string.Join(' ', (await Store.ExecuteAsync("SELECT * FROM cars ORDER BY _id")).Items.Select(item => item.Value["_id"]));
}

/// <summary>Passes what a callback has seen to its test.</summary>
internal sealed class Inbox<T>
{
    private readonly Channel<T> channel = Channel.CreateUnbounded<T>();

    public void Add(T item) => channel.Writer.TryWrite(item);

    public async Task<T> Next(Func<T, bool>? matches = null)
    {
        T item;
        do
        {
            item = await channel.Reader.ReadAsync();
        }
        while (matches?.Invoke(item) == false);
        return item;
    }
}
