using System.Text.Json;
using System.Text.Json.Serialization;
using IbidSDK;
using IbidSDK.Auth;
using IbidSDK.Exceptions;
using IbidSDK.Store;

namespace Tasks;

/// <summary>A removed task is only marked, so it stays removed if another user ticks it off at the same time.</summary>
internal sealed record Item([property: JsonPropertyName("_id")] string Id, string Title, bool Done, bool Deleted, long CreatedAt);

/// <summary>A to-do list that several terminals share. Each stores the whole list, works offline too, and shows the others' changes.</summary>
internal sealed class TaskList(DittoStore store)
{
    private const string Help = "add TEXT · done N · undo N · remove N · list · quit";
    private const string Usage = "options: --data FOLDER, --shared-key FILE, --listen PORT, --connect PORT, --server URL, --token TOKEN";

    /// <summary>The tasks as they are numbered on the screen.</summary>
    private volatile List<Item> shown = [];

    private static async Task<int> Main(string[] arguments)
    {
        try
        {
            DittoJson.Options = JsonSerializerOptions.Web;
            var options = ParseOptions(arguments);
            using var ditto = await Ditto.OpenAsync(new DittoConfig("tasks", ConnectOf(options), Path.GetFullPath(options["--data"]!)));
            StartSync(ditto, options);
            await new TaskList(ditto.Store).RunAsync();
            return 0;
        }
        catch (Exception failure) when (failure is DittoException or FormatException or IOException)
        {
            Console.Error.WriteLine(failure.Message);
            return 1;
        }
    }

    private static Dictionary<string, string?> ParseOptions(string[] arguments)
    {
        var options = new Dictionary<string, string?>
        {
            ["--data"] = "tasks",
            ["--shared-key"] = null,
            ["--listen"] = null,
            ["--connect"] = null,
            ["--server"] = null,
            ["--token"] = "PASTE_TOKEN",
        };
        foreach (string[] pair in arguments.Chunk(2))
        {
            options[pair[0]] = pair.Length == 2 && options.ContainsKey(pair[0]) ? pair[1] : throw new FormatException(Usage);
        }
        return options;
    }

    private static DittoConfigConnect ConnectOf(Dictionary<string, string?> options) => options["--server"] is { } url
        ? new DittoConfigConnect.Server(new Uri(url))
        : new DittoConfigConnect.SmallPeersOnly(options["--shared-key"] is { } file ? File.ReadAllText(file) : null);

    private static void StartSync(Ditto ditto, Dictionary<string, string?> options)
    {
        if (ditto.Auth is { } auth)
        {
            auth.ExpirationHandler = (_, _) => auth.LoginAsync(options["--token"]!, DittoAuthenticationProvider.Development);
        }
        ditto.UpdateTransportConfig(config =>
        {
            if (options["--listen"] is { } port)
            {
                config.Listen.Tcp = new() { Enabled = true, InterfaceIp = "127.0.0.1", Port = int.Parse(port, null) };
            }
            if (options["--connect"] is { } other)
            {
                config.Connect.TcpServers.Add($"127.0.0.1:{other}");
            }
        });
        ditto.Sync.RegisterSubscription("SELECT * FROM tasks");
        ditto.Sync.Start();
    }

    private async Task RunAsync()
    {
        Console.WriteLine(Help);
        const string query = "SELECT * FROM tasks WHERE coalesce(deleted, false) = false ORDER BY createdAt, _id";
        using var observer = store.RegisterObserver(query, result =>
        {
            shown = result.Items.ConvertAll(item => item.Deserialize<Item>());
            Print();
        });
        while (Console.ReadLine()?.Trim() is { } line and not "quit")
        {
            switch (line.Split(' ', 2, StringSplitOptions.TrimEntries))
            {
                case ["add", var title]:
                    var item = new Item(Guid.NewGuid().ToString(), title, false, false, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
                    await store.ExecuteAsync("INSERT INTO tasks DOCUMENTS (:task)", new() { ["task"] = item });
                    break;
                case ["done", var number]: await ChangeAsync(number, "done = true"); break;
                case ["undo", var number]: await ChangeAsync(number, "done = false"); break;
                case ["remove", var number]: await ChangeAsync(number, "deleted = true"); break;
                case ["list"]: Print(); break;
                case [""]: break;
                default: Console.WriteLine(Help); break;
            }
        }
    }

    private async Task ChangeAsync(string number, string assignment)
    {
        if (int.TryParse(number, out int position) && shown.ElementAtOrDefault(position - 1) is { } item)
        {
            await store.ExecuteAsync($"UPDATE tasks SET {assignment} WHERE _id = :id", new() { ["id"] = item.Id });
        }
        else
        {
            Console.WriteLine($"there is no task {number}");
        }
    }

    private void Print() => Console.WriteLine(
        string.Join('\n', shown.Select((item, index) => $"{index + 1} [{(item.Done ? 'x' : ' ')}] {item.Title}").DefaultIfEmpty("(nothing to do)")));
}
