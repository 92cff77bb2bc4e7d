package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows the numbered steps of docs/operations/deploying.md with the archive of this build. It runs every {@code sh}
 * block in order, and repeats one that is followed by a {@code text} block until it prints that text. It then loses the
 * disk, and restores as docs/operations/backup.md says. {@code deployment-machine.sh} lists the substitutes for parts
 * of a real machine.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class DeploymentTest {
    private static final Path ARCHIVES = Path.of(Objects.requireNonNull(System.getProperty("ibid.archives")));
    private static final Path PAGE = Project.ROOT.resolve("docs/operations/deploying.md");
    private static final Path BACKUP_PAGE = Project.ROOT.resolve("docs/operations/backup.md");
    private static final Path MACHINE =
            Project.ROOT.resolve("dev/distribution/src/test/resources/deployment-machine.sh");
    private static final Pattern BLOCK = Pattern.compile("```sh\n(.*?)\n```(?:\n```text\n(.*?)\n```)?", Pattern.DOTALL);

    /** Ages one backup beyond the page's 14 days and another not quite, and then makes the next night's backup. */
    private static final String NEXT_BACKUP = """
        touch -d '15 days ago' /var/backups/ibid/expired-Z.backup
        touch -d '13 days ago' /var/backups/ibid/kept-Z.backup
        systemctl start ibid-backup
        """;

    /** Writes a dish that no backup and no device has, waits until it is archived, and empties the server's disk. */
    private static final String LOSE_THE_DISK = """
        ibid dql "INSERT INTO menu DOCUMENTS ({'_id': 1, 'name': 'pie'})"
        await_output 'ibid doctor --format json | grep -o "archiveLagMs.:[0-9]*"' 'archiveLagMs":0'
        systemctl kill --signal KILL ibid
        find /var/lib/ibid -mindepth 1 -delete
        """;

    private static final String FIND_THE_DISH = """
        await_output 'ibid dql --format json "SELECT name FROM menu"' '{"name":"pie"}'
        """;

    @TempDir
    private Path folder;

    @Test
    void the_page_leads_to_an_encrypted_server_that_a_device_logs_in_at_and_that_survives_a_lost_disk()
            throws Exception {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        String archive = Archive.NAME + ".tar.gz";
        Files.createSymbolicLink(folder.resolve(archive), ARCHIVES.resolve(archive));
        String page = between(PAGE, "## 1. ", "## Use your own certificate");
        assertThat(page).as("the page installs the version of this build").contains(archive);
        String restore =
                between(BACKUP_PAGE, "### 1. ", "```text") + between(BACKUP_PAGE, "### 3. ", "After a few seconds");
        Path steps = Files.writeString(
                folder.resolve("steps.sh"),
                stepsOf(page) + LOSE_THE_DISK + stepsOf(restore) + FIND_THE_DISH + NEXT_BACKUP);
        Path root = folder.resolve("root");

        String output = new Command(folder, "bash", MACHINE, steps)
                .with("ROOT", root)
                .with("SERVICE_USER", serviceUser())
                .with("HTTPS_PORT", Project.freePort())
                .with("PEER_PORT", Project.freePort())
                .with("LOGIN_PORT", Project.freePort())
                .with("DEVICE_PORT", Project.freePort())
                .output();

        assertThat(output).contains("restored shops at commit");
        assertThat(root.resolve("run/ibid.log")).content().doesNotContain("\"level\":\"ERROR\"");
        assertThat(root.resolve("var/lib").toFile().list())
                .as("each restore has moved the data folder to a name of its own")
                .hasSize(3);
        Path backups = root.resolve("var/backups/ibid");
        assertThat(backups.resolve("latest.backup")).isNotEmptyFile();
        assertThat(backups.resolve("kept-Z.backup")).exists();
        assertThat(backups.resolve("expired-Z.backup")).doesNotExist();
    }

    private static String between(Path page, String start, String end) throws IOException {
        String text = Files.readString(page);
        assertThat(text).containsSubsequence(start, end);
        int from = text.indexOf(start);
        return text.substring(from, text.indexOf(end, from));
    }

    private static String stepsOf(String page) {
        String steps =
                BLOCK.matcher(page).results().map(DeploymentTest::step).collect(Collectors.joining("\n", "", "\n"));
        assertThat(steps)
                .as("each URL is one that the test keeps on this machine")
                .doesNotContainPattern("://(?!\\$HOST|127\\.0\\.0\\.1|0\\.0\\.0\\.0:443)");
        return steps;
    }

    private static String step(MatchResult block) {
        String expected = block.group(2);
        return expected == null ? block.group(1) : "await_output " + quoted(block.group(1)) + " " + quoted(expected);
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    /**
     * Returns the user that runs the service. Only a separate user proves that the server may use the files that the
     * steps create, but switching to one needs root.
     */
    private String serviceUser() throws IOException, InterruptedException {
        String probe =
                "setpriv --reuid nobody --regid \"$(id -g nobody)\" --clear-groups \"$JAVA_HOME/bin/java\" -version";
        boolean canSwitch = new Command(folder, "sh", "-c", probe).run().code() == 0;
        return canSwitch ? "nobody" : System.getProperty("user.name");
    }
}
