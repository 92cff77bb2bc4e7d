package io.ibid.cli.service;

import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid keygen}: generates the key for {@code --shared-key}. */
@Command(
        name = "keygen",
        description = {
            "Generate a shared key, with which peers on different machines authenticate each other.",
            "The file is readable by you alone. Whoever has a copy can read and write all documents.",
            "Such a file can also be the --cluster-key of servers. Use a new one for that, which no peer has."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid keygen group.pem",
            "  ./ibid serve --data ./server --shared-key group.pem --peer 0.0.0.0:4040"
        })
public final class KeygenCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The key file to create. An existing file is never overwritten.")
    private Path file;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        try {
            DurableFile.createSecret(file, SharedKey.generatePem().getBytes(StandardCharsets.US_ASCII));
        } catch (FileAlreadyExistsException e) {
            throw CommandFailure.failure(
                    "cannot write a shared key to " + file + ": it exists already; choose another name, or delete it");
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write a shared key to " + file + ": " + FileErrors.reason(e));
        }
        spec.commandLine()
                .getOut()
                .println("Wrote a shared key to " + file + ". Give it to every peer with --shared-key FILE.");
        return 0;
    }
}
