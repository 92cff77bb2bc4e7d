package io.ibid.scenarios.csharp;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.GuidePage;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NativeLibrary;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The .NET SDK. Its one build also runs the analyzers, and compiles the example, the benchmark and the guide. */
@Reads({"sdks/csharp", "examples/csharp", "docs/guide/csharp.md"})
public final class CsharpSdk extends Sdk {
    /** With these, .NET uses no network and leaves no server running. */
    static final Map<String, String> QUIET = Map.of(
            "DOTNET_CLI_TELEMETRY_OPTOUT", "1",
            "DOTNET_NOLOGO", "1",
            "DOTNET_GENERATE_ASPNET_CERTIFICATE", "false",
            "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE", "true",
            "DOTNET_EnableDiagnostics", "0",
            "DOTNET_TieredPGO", "0",
            "MSBUILDDISABLENODEREUSE", "1",
            "UseSharedCompilation", "false");

    static final GuidePage GUIDE = GuidePage.of("csharp");
    private static final GuidePage VALUES = new GuidePage(Checkout.ROOT.resolve("docs/reference/values.md"));

    private static final String SNIPPETS_HEAD = """
            #nullable enable
            using System.Text.Json.Serialization;
            using IbidSDK;
            using IbidSDK.Auth;
            using IbidSDK.Sync;
            namespace Guide;
            """;

    public CsharpSdk() {
        super("csharp");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        Path dotnet = Programs.require("dotnet");
        Path snippets = output.resolve("Guide.g.cs");
        if (!Files.exists(snippets) || !Files.readString(snippets).equals(snippetsOfGuide())) {
            Files.writeString(snippets, snippetsOfGuide());
        }
        Command.of(dotnet, "build", "tests", "--disable-build-servers", "-maxCpuCount:1", "--artifacts-path", output)
                .in(sources())
                .with(QUIET)
                .with("IBID_GUIDE_SNIPPETS", snippets)
                .output();
        Path program = output.resolve("bin/IbidSDK.Tests/debug/IbidSDK.Tests.dll");
        return new DriverProgram(
                List.of(dotnet.toString(), program.toString(), "driver"),
                Map.of(
                        "LD_LIBRARY_PATH",
                        NativeLibrary.folder().resolve("lib").toString(),
                        "DOTNET_EnableDiagnostics",
                        "0"));
    }

    /** Makes a method of each snippet. The types of a snippet follow its statements, and begin with a record. */
    private static String snippetsOfGuide() throws IOException {
        StringBuilder source = new StringBuilder(SNIPPETS_HEAD);
        List<String> snippets = new ArrayList<>(GUIDE.snippetsWithTest("csharp", 0));
        snippets.addAll(VALUES.blocks("csharp"));
        for (int i = 0; i < snippets.size(); i++) {
            String[] parts =
                    snippets.get(i).replaceAll("(?m)^using IbidSDK.*", "").split("(?m)(?=^record )", 2);
            source.append("class Snippet%d(Ditto ditto, string[] args, CancellationToken cancellationToken) {\n"
                            .formatted(i))
                    .append("object Parameters => (ditto, args, cancellationToken);\n")
                    .append("internal static string CurrentToken() => \"ann\";\n")
                    .append("internal static byte[] key = []; internal static string sharedKey = \"\";\n")
                    .append("async Task Run() {\n%s}}\n".formatted(parts[0]))
                    .append(parts.length == 2 ? parts[1] : "");
        }
        return source.toString();
    }
}
