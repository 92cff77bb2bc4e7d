// Takes a server's URL and a token. Runs each line of its input as a statement, and prints "ok" with the rows.
using IbidSDK;
using IbidSDK.Auth;

var server = new DittoConfigConnect.Server(new Uri(args[0])) { ServerCaFile = "ca.pem" };
using var ditto = await Ditto.OpenAsync(new DittoConfig("notes", server, Path.GetFullPath("data")));
ditto.Auth!.ExpirationHandler = (database, timeLeft) => ditto.Auth.LoginAsync(args[1], new DittoAuthenticationProvider("staff"));
ditto.Sync.RegisterSubscription("SELECT * FROM notes");
ditto.Sync.Start();
while (Console.ReadLine() is string statement)
{
    using var result = await ditto.Store.ExecuteAsync(statement);
    Console.WriteLine("ok " + string.Join(',', result.Items.Select(item => item.JsonString())));
}
