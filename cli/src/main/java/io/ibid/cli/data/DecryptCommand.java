package io.ibid.cli.data;

import io.ibid.cli.options.EncryptionOption;
import io.ibid.peer.encryption.SealedLines;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.Count;
import io.ibid.transfer.message.FileErrors;
import io.ibid.transfer.message.Printable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid decrypt}: prints a text file of an encrypted folder. */
@Command(
        name = "decrypt",
        description = {
            "Print a log, an audit log or a salvage's report from an encrypted folder.",
            "The database may be open. To decrypt the folder itself, use convert --decrypt."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid decrypt ./phone/demo/ditto_logs/ibid.log --encryption-key data.key")
public final class DecryptCommand implements Callable<Integer> {
    @Parameters(paramLabel = "FILE", description = "The file, within its database's folder.")
    private Path file;

    @Mixin
    private EncryptionOption encryption = new EncryptionOption();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        if (!file.toString().matches(".*\\.(log|log\\.gz|jsonl|txt)")) {
            throw CommandFailure.usage(
                    file + " is not a log or a report; use convert --decrypt for a folder, and restore for a backup");
        }
        try {
            PrintWriter out = spec.commandLine().getOut();
            long damaged = SealedLines.read(file, cipher(), line -> out.println(Printable.lines(line)));
            if (damaged > 0) {
                throw CommandFailure.failure("skipped " + Count.of(damaged, "damaged line") + " of " + file);
            }
            return 0;
        } catch (IOException e) {
            throw CommandFailure.failure("cannot read " + file + ": " + FileErrors.reason(e));
        }
    }

    private DataCipher cipher() throws IOException {
        for (Path folder = file.toRealPath().getParent(); folder != null; folder = folder.getParent()) {
            String id = DatabaseDirectory.databaseIdOf(folder);
            if (!id.isEmpty()) {
                return DatabaseDirectory.cipherOf(encryption.forFolder(folder, id));
            }
        }
        throw CommandFailure.failure(
                "cannot decrypt " + file + " outside its database's folder, which holds the data key");
    }
}
