package io.ibid.scenarios.windows;

import io.ibid.scenarios.csharp.CsharpApp;
import io.ibid.testkit.Reads;
import io.ibid.testkit.Wine;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The .NET SDK, on the runtime of .NET for Windows. */
@Reads({"sdks/csharp", "docs/guide/csharp.md"})
public final class CsharpOnWindows extends WindowsSdk {
    public CsharpOnWindows() {
        super("csharp");
    }

    @Override
    void buildFromPackage(Path folder) throws Exception {
        CsharpApp.write(folder, """
                global using IbidSDK.Exceptions;
                global using IbidSDK.Store;
                global using Document = System.Collections.Generic.Dictionary<string, object?>;

                IbidSDK.Tests.Command.Serve();
                """);
        for (String file : List.of("Command.cs", "UiThread.cs")) {
            Files.copy(
                    sources().resolve("tests").resolve(file),
                    folder.resolve("app").resolve(file));
        }
        CsharpApp.dotnet(folder, "publish", "-r", "win-x64", "--output", "dist").output();
    }

    @Override
    List<Path> start(Path shipped) throws Exception {
        return List.of(
                Wine.fetch("dotnet-runtime=10").resolve("dotnet/dotnet.exe"), shipped.resolve("IbidSDK.Tests.dll"));
    }
}
