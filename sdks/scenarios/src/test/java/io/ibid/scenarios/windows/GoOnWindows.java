package io.ibid.scenarios.windows;

import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import java.util.Map;

/** The Go SDK, compiled with MinGW. The shipped library has passed through {@code go mod vendor}. */
@Reads({"sdks/go", "docs/guide/go.md"})
public final class GoOnWindows extends WindowsSdk {
    public GoOnWindows() {
        super("go");
    }

    @Override
    void buildFromPackage(Path folder) throws Exception {
        Programs.require("go");
        shell(folder, """
                tar -xzf ibid-go-*-windows-x64.tar.gz
                cp "$SDK"/tests/driver/*.go ibid-go/go.sum .
                go mod init driver && go mod edit -replace ibid=./ibid-go && go mod tidy && go mod vendor
                go build -buildvcs=false -trimpath -o dist/driver.exe .
                cp -R vendor/ibid/ditto/ibid.dll vendor/ibid/ditto/ibid-runtime dist
                """)
                .with(Map.of("GOOS", "windows", "GOARCH", "amd64", "CGO_ENABLED", "1"))
                .with("CC", Programs.require("x86_64-w64-mingw32-gcc-posix"))
                .output();
    }
}
