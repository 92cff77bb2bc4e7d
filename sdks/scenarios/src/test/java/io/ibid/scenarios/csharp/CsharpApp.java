package io.ibid.scenarios.csharp;

import io.ibid.runtime.version.Release;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The project {@code app}, which depends on the NuGet package beside it only through the class library {@code model}. */
public final class CsharpApp {
    private CsharpApp() {}

    /** Writes both projects into the folder of the package. */
    public static void write(Path folder, String program) throws IOException {
        // The .exe of another platform would need a package of the public registry.
        Files.writeString(folder.resolve("Directory.Build.props"), """
                <Project>
                  <PropertyGroup>
                    <TargetFramework>net10.0</TargetFramework>
                    <Nullable>enable</Nullable>
                    <ImplicitUsings>enable</ImplicitUsings>
                    <InvariantGlobalization>true</InvariantGlobalization>
                    <RunAnalyzers>false</RunAnalyzers>
                    <RestoreSources>$(MSBuildThisFileDirectory)</RestoreSources>
                    <UseAppHost>false</UseAppHost>
                  </PropertyGroup>
                </Project>
                """);
        Files.writeString(
                Files.createDirectory(folder.resolve("model")).resolve("model.csproj"), """
                <Project Sdk="Microsoft.NET.Sdk">
                  <ItemGroup><PackageReference Include="IbidSDK" Version="%s" /></ItemGroup>
                </Project>
                """.formatted(Release.VERSION));
        Files.writeString(Files.createDirectory(folder.resolve("app")).resolve("app.csproj"), """
                <Project Sdk="Microsoft.NET.Sdk">
                  <!-- Under this name, the driver of the scenarios sees the SDK's internals. -->
                  <PropertyGroup><OutputType>Exe</OutputType><AssemblyName>IbidSDK.Tests</AssemblyName></PropertyGroup>
                  <ItemGroup><ProjectReference Include="../model/model.csproj" /></ItemGroup>
                </Project>
                """);
        Files.writeString(folder.resolve("app/Program.cs"), program);
    }

    /** Returns a command for the app. NuGet's usual cache would keep the package of an earlier run. */
    public static Command dotnet(Path folder, String command, Object... options) {
        return Command.of(Programs.require("dotnet"), command, "app", "-maxCpuCount:1", "-warnAsError")
                .arguments(options)
                .in(folder)
                .with(CsharpSdk.QUIET)
                .with("NUGET_PACKAGES", folder.resolve("cache"));
    }
}
