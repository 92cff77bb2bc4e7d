package io.ibid.scenarios.reactnative;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What differs in React Native. Each test runs one function of the app's {@code checks.js}, in a process of its own. */
@Tag("long")
final class HermesTest {
    private static final String RESULT = "result ";

    private final ReactNativeSdk sdk = new ReactNativeSdk();

    @TempDir
    Path folder;

    @Test
    void an_unobserved_failure_fails_its_transaction() throws Exception {
        assertThat(resultOf("unobservedFailures"))
                .isEqualTo("{'codes':['query/invalid'],'committed':{'caught':2,'caughtLate':2,'settled':2}}");
    }

    @Test
    void the_app_keeps_its_own_tracker_of_rejections() throws Exception {
        assertThat(resultOf("trackerOfTheApp")).isEqualTo("'of the app'");
    }

    @Test
    void a_runtime_that_reports_no_rejections_commits_no_half_transaction() throws Exception {
        assertThat(resultOf("withoutHooks")).isEqualTo("['query/invalid',[]]");
    }

    @Test
    void only_a_write_of_the_running_callback_counts_as_nested() throws Exception {
        assertThat(resultOf("nestedWrites")).isEqualTo("{'nested':'query/execution','outside':'ok','late':'ok'}");
    }

    @Test
    void the_database_works_while_the_timers_of_a_paused_app_stand() throws Exception {
        assertThat(resultOf("paused")).isEqualTo("{'ids':['a'],'hasTimerFired':false}");
    }

    @Test
    void a_second_opening_shares_the_database() throws Exception {
        assertThat(resultOf("secondOpening")).isEqualTo("['a','b']");
    }

    @Test
    void a_reload_frees_the_folder_of_an_open_transaction() throws Exception {
        assertThat(resultOf("reload")).isEqualTo("['after','before']");
    }

    @Test
    void a_hook_renders_each_change() throws Exception {
        assertThat(resultOf("hooks")).isEqualTo("[{'_id':0},{'_id':1}]");
    }

    @Test
    void an_attachment_travels_through_a_file_url() throws Exception {
        assertThat(resultOf("attachmentFiles")).isEqualTo("{'isSame':true,'overwriting':'io/already-exists'}");
    }

    @Test
    void only_a_file_url_is_a_path() throws Exception {
        assertThat(resultOf("otherUrls")).isEqualTo("['validation/invalid','validation/invalid']");
        assertThat(folder.resolve("one-slash")).hasSize(1);
        assertThat(folder.resolve("100%.jpg")).hasSize(1);
    }

    @Test
    void a_string_keeps_every_character() throws Exception {
        assertThat(resultOf("unusualStrings")).isEqualTo("[]");
    }

    @Test
    void the_log_is_exported() throws Exception {
        assertThat(resultOf("logExport")).isEqualTo("true");
        assertThat(folder.resolve("log.jsonl.gz")).isNotEmptyFile();
    }

    @Test
    void a_key_of_the_keystore_opens_its_database_until_it_is_deleted() throws Exception {
        assertThat(resultOf("keystore"))
                .isEqualTo("['ok','ok','encryption/key-required','encryption/key-invalid','validation/invalid']");
    }

    @Test
    void a_request_returns_the_permissions_that_were_denied() throws Exception {
        assertThat(resultOf("permissions").replace("android.permission.", ""))
                .isEqualTo(
                        "{'before':['INTERNET','ACCESS_NETWORK_STATE','CHANGE_WIFI_MULTICAST_STATE'],'after':['INTERNET']}");
    }

    @Test
    void the_template_delivers_a_task() throws Exception {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(folder.resolve("server"), "tasks"));
                Server server =
                        Server.start(database, new ServerOptions("127.0.0.1", 0).developmentToken("PASTE_TOKEN"))) {
            database.sync().start(List.of(), List.of());

            assertThat(resultOf(sdk.program("template").with("SERVER", "http://127.0.0.1:" + server.port())))
                    .isEqualTo("[['Tea',true]]");
        }
    }

    @Test
    void the_screen_of_the_template_is_a_well_typed_component() throws Exception {
        assertThat(resultOf("templateScreen")).isEqualTo("'function'");
        assertThat(NpmPackage.command(Programs.requireNode(), "node_modules/.bin/tsc", "--project")
                        .arguments(sdk.project().resolve("app/template"))
                        .output())
                .isEmpty();
    }

    private String resultOf(String check) throws Exception {
        return resultOf(sdk.program(check));
    }

    /** Returns the JSON with single quotes. */
    private String resultOf(Command program) throws Exception {
        String output = program.in(folder).output();
        assertThat(output).contains(RESULT);
        return output.substring(output.indexOf(RESULT) + RESULT.length())
                .lines()
                .findFirst()
                .orElseThrow()
                .replace('"', '\'');
    }
}
