package io.ibid.cli.service;

import io.ibid.cli.options.EncryptionKeyFile;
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
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid keygen}: generates the key for {@code --shared-key} or {@code --encryption-key}. */
@Command(
        name = "keygen",
        description = {
            "Generate a shared key, with which peers on different machines authenticate each other, or an encryption key.",
            "The file is readable by you alone. Whoever has a copy can read and write all documents.",
            "Such a file can also be the --cluster-key of servers. Use a new one for that, which no peer has."
        },
        footerHeading = "%nExample:%n",
        footer = {
            "  ./ibid keygen group.pem",
            "  ./ibid serve --data ./server --shared-key group.pem --peer 0.0.0.0:4040",
            "  ./ibid keygen --encryption data.key"
        })
public final class KeygenCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The key file to create. An existing file is never overwritten.")
    private Path file;

    @Option(names = "--encryption", description = "Generate a key for --encryption-key instead.")
    private boolean isForEncryption;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        String what = isForEncryption ? "an encryption key" : "a shared key";
        String key = isForEncryption ? EncryptionKeyFile.generate() : SharedKey.generatePem();
        String use = isForEncryption
                ? "Use it with --encryption-key FILE, and keep a copy: without it, the data and its backups are lost."
                : "Give it to every peer with --shared-key FILE.";
        try {
            DurableFile.createSecret(file, key.getBytes(StandardCharsets.US_ASCII));
        } catch (FileAlreadyExistsException e) {
            throw CommandFailure.failure(
                    "cannot write " + what + " to " + file + ": it exists already; choose another name, or delete it");
        } catch (IOException e) {
            throw CommandFailure.failure("cannot write " + what + " to " + file + ": " + FileErrors.reason(e));
        }
        spec.commandLine().getOut().println("Wrote " + what + " to " + file + ". " + use);
        return 0;
    }
}
