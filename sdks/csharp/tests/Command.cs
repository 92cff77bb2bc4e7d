using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Nodes;
using IbidSDK.Sync;
using IbidSDK.Transport;

namespace IbidSDK.Tests;

/// <summary>A command of the scenarios' driver, whose protocol is in sdks/scenarios/README.md.</summary>
internal sealed class Command(JsonElement fields)
{
    private static readonly ConcurrentDictionary<long, object> Created = [];
    private static readonly ConcurrentDictionary<long, Action> Signals = [];
    private static readonly ConcurrentDictionary<long, DittoTransaction> Transactions = [];
    private static readonly StreamWriter Output = new(Console.OpenStandardOutput());

    private long Id => Number("id");

    private Ditto Database => (Ditto)Created[Number("db")];

    private DittoStore Store => Created[Number("db")] as DittoStore ?? Database.Store;

    private Document Arguments => (Document)FromNotation(fields.GetProperty("args"))!;

    private string this[string name] => Optional(name) ?? throw new InvalidOperationException($"The command lacks {name}");

    public static void Serve()
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is { } line)
        {
            var command = new Command(JsonElement.Parse(line));
            Task.Factory.StartNew(() => command.AnswerAsync(null), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        foreach (var database in Created.Values.OfType<Ditto>())
        {
            database.Dispose();
        }
    }

    private static object? FromNotation(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object when value.TryGetProperty("$int", out var digits) => long.Parse(digits.GetString()!, CultureInfo.InvariantCulture),
        JsonValueKind.Object when value.TryGetProperty("$float", out var bits) => BitConverter.Int64BitsToDouble(Convert.ToInt64(bits.GetString(), 16)),
        JsonValueKind.Object when value.TryGetProperty("$bytes", out var hex) => Convert.FromHexString(hex.GetString()!),
        JsonValueKind.Object when value.TryGetProperty("$float32", out var digits) => float.Parse(digits.GetString()!, CultureInfo.InvariantCulture),
        JsonValueKind.Object when value.TryGetProperty("$decimal", out var digits) => decimal.Parse(digits.GetString()!, CultureInfo.InvariantCulture),
        JsonValueKind.Object when value.TryGetProperty("$wide", out var digits) => BigInteger.Parse(digits.GetString()!, CultureInfo.InvariantCulture),
        JsonValueKind.Object when value.TryGetProperty("$instant", out var micros) =>
            DateTimeOffset.UnixEpoch.AddTicks(long.Parse(micros.GetString()!, CultureInfo.InvariantCulture) * 10).ToOffset(TimeSpan.FromHours(9)),
        JsonValueKind.Object when value.TryGetProperty("$attachment", out var id) => Created[id.GetInt64()],
        JsonValueKind.Object => value.EnumerateObject().ToDictionary(field => field.Name, field => FromNotation(field.Value)),
        JsonValueKind.Array => value.EnumerateArray().Select(FromNotation).ToList(),
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Null => null,
        _ => value.GetBoolean(),
    };

    private static JsonNode? ToNotation(object? value) => value switch
    {
        null => null,
        long number => new JsonObject { ["$int"] = number.ToString(CultureInfo.InvariantCulture) },
        double number => new JsonObject { ["$float"] = $"{BitConverter.DoubleToInt64Bits(number):x16}" },
        byte[] bytes => new JsonObject { ["$bytes"] = Convert.ToHexStringLower(bytes) },
        Document map => new JsonObject(map.Select(entry => KeyValuePair.Create(entry.Key, ToNotation(entry.Value)))),
        List<object?> list => ArrayOf(list, ToNotation),
        bool flag => flag,
        _ => (string)value,
    };

    private static JsonArray ArrayOf<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new(items.Select(convert).ToArray());

    private static JsonObject RowsOf(DittoQueryResult result) => new() { ["rows"] = ArrayOf(result.Items, item => ToNotation(item.Value)) };

    private static JsonObject Describe(DittoQueryResult result)
    {
        var answer = RowsOf(result);
        answer["json"] = ArrayOf(result.Items, item => item.JsonString());
        answer["ids"] = ArrayOf(result.MutatedDocumentIds, id => ToNotation(id.Value));
        answer["commit"] = result.CommitID;
        return answer;
    }

    private static JsonObject Describe(DittoPeer peer) => new()
    {
        ["key"] = peer.PeerKey,
        ["name"] = peer.DeviceName,
        ["metadata"] = ToNotation(peer.PeerMetadata),
        ["isConnectedToServer"] = peer.IsConnectedToDittoServer,
    };

    private static string CodeOf(Exception failure) => failure switch
    {
        DittoException known => known.Code,
        AppException => "app",
        OperationCanceledException => "cancelled",
        _ => "driver",
    };

    private string? Optional(string name) => fields.TryGetProperty(name, out var text) ? text.GetString() : null;

    /// <summary>An unknown name becomes a value that the enum lacks.</summary>
    private DittoSyncSubscriptionOptions? SubscriptionOptions() => Optional("priority") is { } name
        ? new() { Priority = Enum.TryParse(name, out DittoSyncSubscriptionPriority priority) ? priority : (DittoSyncSubscriptionPriority)9 }
        : null;

    private long Number(string name) => fields.GetProperty(name).GetInt64();

    private bool Flag(string name) => fields.TryGetProperty(name, out var flag) && flag.GetBoolean();

    private List<string> Texts(string name) => [.. fields.GetProperty(name).EnumerateArray().Select(text => text.GetString()!)];

    private Dictionary<string, string> Metadata() =>
        fields.GetProperty("metadata").EnumerateObject().ToDictionary(field => field.Name, field => field.Value.GetString()!);

    private void Write(string kind, JsonNode? body)
    {
        string line = new JsonObject { ["id"] = Id, [kind] = body }.ToJsonString();
        lock (Output)
        {
            Output.WriteLine(line);
            Output.Flush();
        }
    }

    private async Task AnswerAsync(DittoTransaction? transaction)
    {
        try
        {
            Write("ok", await RunAsync(transaction));
        }
        catch (Exception failure)
        {
            Write("error", new JsonObject { ["code"] = CodeOf(failure), ["message"] = failure is DittoException ? failure.Message : failure.ToString() });
        }
    }

    private async Task<JsonNode?> RunAsync(DittoTransaction? transaction)
    {
        switch (this["op"])
        {
            case "open": Created[Id] = await OpenAsync(); break;
            // An app closes such a database by dropping its store too, but only a collection tells when.
            case "close" when Created[Number("db")] is DittoStore kept: kept.Client.Dispose(); break;
            case "close": await Database.DisposeAsync(); break;
            case "execute":
                IDittoQueryExecuting target = Flag("inTransaction") ? transaction! : Store;
                return Describe(await target.ExecuteAsync(this["query"], Arguments));
            case "resave": return Describe(await Database.Store.ExecuteAsync(this["statement"], new() { ["doc"] = await FirstRowAsync() }));
            case "transaction" when Flag("blocksUi"):
                using (var ui = new UiThread())
                {
                    await ui.Run(() => TransactAsync().GetAwaiter().GetResult());
                }
                break;
            case "transaction": await TransactAsync(); break;
            case "executeLate": return Describe(await Transactions[Number("target")].ExecuteAsync(this["query"]));
            case "keepOnlyStore":
                Created[Number("db")] = Store;
                GC.Collect();
                GC.WaitForPendingFinalizers();
                break;
            case "stream": Created[Id] = Store.ObserveAsync(this["query"]); break;
            case "listen":
                var stop = new CancellationTokenSource();
                Created[Id] = stop;
                _ = ListenAsync((IAsyncEnumerable<DittoQueryResult>)Created[Number("target")], stop.Token);
                break;
            case "wait":
                var signalled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                Signals[Id] = () => signalled.TrySetResult();
                Write("event", null);
                await signalled.Task;
                break;
            case "observe": Created[Id] = Observe(); break;
            case "observeOnce": return await ObserveOnceAsync();
            case "signal": Signals[Number("target")](); break;
            case "cancel" when Created[Number("target")] is CancellationTokenSource source: source.Cancel(); break;
            case "cancel": ((DittoObserver)Created[Number("target")]).Cancel(); break;
            case "subscribe": Created[Id] = Database.Sync.RegisterSubscription(this["query"], Arguments, SubscriptionOptions()); break;
            case "transports": Database.UpdateTransportConfig(EditTransports); break;
            case "sync" when Flag("active"): Database.Sync.Start(); break;
            case "sync": Database.Sync.Stop(); break;
            case "awaitComplete": await Database.Sync.WhenSubscriptionsCompleteAsync(); break;
            case "awaitSynced": await Database.Sync.WhenSyncedToServerAsync((ulong)Number("commit")); break;
            case "login": return new JsonObject { ["clientInfo"] = await Database.Auth!.LoginAsync(this["token"], this["provider"]) };
            case "onExpiration": SetExpirationHandler(); break;
            case "logout": Database.Auth!.Logout(); break;
            case "remember": await Database.Auth!.RememberAsync(this["secret"]); break;
            case "lock": Database.Auth!.Lock(); break;
            case "switchTo": await Database.Auth!.SwitchToAsync(this["user"], this["secret"]); break;
            case "remembered": return new JsonObject { ["users"] = new JsonArray([.. Database.Auth!.RememberedUsers.Select(user => (JsonNode)user)]) };
            case "status": return new JsonObject { ["userID"] = Database.Auth?.Status.UserId, ["isSyncActive"] = Database.Sync.IsActive };
            case "attach":
                var attachment = await Database.Store.NewAttachmentAsync(this["path"], Metadata());
                Created[Id] = attachment;
                return new JsonObject { ["id"] = attachment.Id, ["len"] = attachment.Len };
            case "fetch": Created[Id] = Database.Store.FetchAttachment((Document)(await FirstRowAsync())[this["field"]]!, ReportFetch); break;
            case "describe":
                Database.DeviceName = this["name"];
                Database.Presence.SetPeerMetadata(Metadata().ToDictionary(entry => entry.Key, object (entry) => entry.Value));
                break;
            case "presence":
                Created[Id] = Database.Presence.Observe(graph =>
                    Write("event", new JsonObject { ["local"] = Describe(graph.LocalPeer), ["remote"] = ArrayOf(graph.RemotePeers, Describe) }));
                break;
            case "repeat":
                var repeated = new Command(fields.GetProperty("command"));
                for (long left = Number("times"); left > 0; left--)
                {
                    await repeated.RunAsync(transaction);
                }
                break;
            default: throw new InvalidOperationException($"The operation {this["op"]} is unknown");
        }
        return null;
    }

    private async Task<Ditto> OpenAsync()
    {
        DittoConfigConnect connect = Optional("url") is { } url
            ? new DittoConfigConnect.Server(new Uri(url)) { ServerCaFile = Optional("caFile") }
            : new DittoConfigConnect.SmallPeersOnly(Optional("privateKey"));
        var database = await Ditto.OpenAsync(new DittoConfig(this["databaseID"], connect, this["directory"])
        {
            EncryptionKey = Optional("encryptionKey") is { } key ? Convert.FromHexString(key) : null,
        });
        database.UpdateTransportConfig(config => config.SetAllPeerToPeerEnabled(false));
        return database;
    }

    private async Task<Document> FirstRowAsync() => (await Database.Store.ExecuteAsync(this["query"])).Items[0].Value;

    private async Task ListenAsync(IAsyncEnumerable<DittoQueryResult> results, CancellationToken cancellationToken)
    {
        var signals = new SemaphoreSlim(0);
        Signals[Id] = () => signals.Release();
        await foreach (var result in results.WithCancellation(cancellationToken))
        {
            Write("event", RowsOf(result));
            await signals.WaitAsync(cancellationToken);
        }
    }

    private Task<DittoTransactionCompletionAction> TransactAsync()
    {
        var cancellation = new CancellationTokenSource();
        Created[Id] = cancellation;
        if (Flag("cancellable") || Flag("blocksUi"))
        {
            Write("event", null);
        }
        return Store.TransactionAsync(RunStepsAsync, isReadOnly: Flag("readOnly"), cancellationToken: cancellation.Token);
    }

    private async Task<DittoTransactionCompletionAction> RunStepsAsync(DittoTransaction transaction)
    {
        Transactions[Id] = transaction;
        foreach (var step in fields.GetProperty("steps").EnumerateArray())
        {
            await new Command(step).AnswerAsync(transaction);
        }
        return this["end"] == "throw" ? throw new AppException() : Enum.Parse<DittoTransactionCompletionAction>(this["end"], ignoreCase: true);
    }

    private DittoStoreObserver Observe() => Flag("manual")
        ? Database.Store.RegisterObserver(this["query"], Arguments, (result, signalNext) =>
        {
            Signals[Id] = signalNext;
            Write("event", RowsOf(result));
        })
        : Database.Store.RegisterObserver(this["query"], Arguments, result => Write("event", RowsOf(result)));

    private async Task<JsonObject> ObserveOnceAsync()
    {
        var first = new TaskCompletionSource<DittoQueryResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var observer = Database.Store.RegisterObserver(this["query"], Arguments, result => first.TrySetResult(result));
        return RowsOf(await first.Task);
    }

    private void EditTransports(DittoTransportConfigBuilder config)
    {
        config.PeerToPeer.Lan.Enabled = config.PeerToPeer.Lan.MdnsEnabled = Flag("lan");
        config.Connect.TcpServers = [.. Texts("connect")];
        config.Listen.Tcp = fields.TryGetProperty("listen", out var port) && port.ValueKind == JsonValueKind.Number
            ? new() { Enabled = true, InterfaceIp = "127.0.0.1", Port = port.GetInt32() }
            : new();
    }

    private void SetExpirationHandler()
    {
        var tokens = Texts("tokens");
        int calls = 0;
        Database.Auth!.ExpirationHandler = async (database, left) =>
        {
            string? error = null;
            try
            {
                if (tokens.Count > 0)
                {
                    await database.Auth!.LoginAsync(tokens[Math.Min(Interlocked.Increment(ref calls), tokens.Count) - 1], this["provider"]);
                }
            }
            catch (DittoException failure)
            {
                error = failure.Code;
            }
            Write("event", new JsonObject { ["secondsLeft"] = left.TotalSeconds, ["error"] = error });
        };
    }

    private void ReportFetch(DittoAttachmentFetchEvent next) => Write("event", next switch
    {
        DittoAttachmentFetchEvent.Progress step => new() { ["type"] = "progress", ["downloaded"] = step.DownloadedBytes, ["total"] = step.TotalBytes },
        DittoAttachmentFetchEvent.Completed completed => Save(completed.Attachment),
        DittoAttachmentFetchEvent.Failed failed => new() { ["type"] = "failed", ["code"] = failed.Exception.Code },
        _ => new JsonObject { ["type"] = "deleted" },
    });

    private JsonObject Save(DittoAttachment attachment)
    {
        using (attachment)
        {
            try
            {
                attachment.CopyToPath(this["path"]);
                var metadata = attachment.Metadata.ToDictionary(entry => entry.Key, object (entry) => entry.Value);
                return new() { ["type"] = "completed", ["metadata"] = ToNotation(metadata) };
            }
            catch (DittoException failure)
            {
                return new() { ["type"] = "failed", ["code"] = failure.Code };
            }
        }
    }

    private sealed class AppException : Exception;
}
