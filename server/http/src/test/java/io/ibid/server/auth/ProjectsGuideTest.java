package io.ibid.server.auth;

import static io.ibid.server.auth.Workplace.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoQueryResult;
import io.ibid.server.auth.Workplace.UserApp;
import io.ibid.server.forward.Link;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's pages on projects, invitation links and deleting an account. Until the final clean-up, only devices write. */
@Tag("slow")
final class ProjectsGuideTest {
    private static final GuidePage PAGE = new GuidePage(Path.of("../../docs/guide/permission-recipes.md"));
    private static final String CREATE_ACCOUNT = PAGE.block("{'org': :org, 'user': :user}");
    private static final String GIVE_SPARE_ID = PAGE.block(":uuid");
    private static final String MAKE_OWNER = PAGE.block("DO UPDATE");
    private static final String REMOVE = PAGE.block("DELETE FROM members");
    private static final String INVITE = PAGE.block("INSERT INTO invitations");
    private static final String REQUEST = PAGE.block("INSERT INTO requests");
    private static final String ADMIT = PAGE.block("INSERT INTO members SELECT");
    private static final String TITLES = "SELECT title FROM projects ORDER BY title";
    private static final String MEMBERS = "SELECT _id.user FROM members WHERE _id.project.id = 'p1' ORDER BY _id.user";

    private Workplace workplace;
    private UserApp ada;
    private UserApp ann;
    private UserApp bob;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        workplace = new Workplace(folder, PAGE.permissions());
        workplace.run(PAGE.block("INSERT INTO admins"));
        ada = workplace.appOf("ada");
        List.of("ann", "bob", "cat").forEach(user -> ada.write(CREATE_ACCOUNT, about(user)));
        List.of("p1", "p2").forEach(id -> ada.write(GIVE_SPARE_ID, Map.of("org", "acme", "user", "ann", "uuid", id)));
        ada.awaitDelivery();
        ann = workplace.appOf("ann");
        bob = workplace.appOf("bob");
        ann.await("SELECT spare FROM members", "free", "free");
        ann.deliver(PAGE.block("SET spare = :device"), about("ann"));
    }

    @AfterEach
    void stop() {
        workplace.close();
    }

    @Test
    void a_creator_who_hands_over_offline_cannot_return_until_the_new_owner_lets_her() {
        ann.goOffline();
        create("Bridge");
        ann.write(MAKE_OWNER, about("bob"));
        ann.write(removalBy("ann"), about("ann"));
        ann.goOnline();

        bob.await(TITLES, "Bridge");
        ann.await(TITLES);
        ann.awaitDelivery();
        for (String attempt : List.of(MAKE_OWNER, GIVE_SPARE_ID, INVITE)) {
            ann.assertForbidden(attempt, about("ann"));
        }
        ann.assertForbidden(CREATE_ACCOUNT.replace("accounts", "admins"), about("ann"));
        ann.assertForbidden(CREATE_ACCOUNT, Map.of("org", "zenith", "user", "ann"));

        bob.write(MAKE_OWNER, about("ann"));
        ann.await(TITLES, "Bridge");
    }

    @Test
    @Tag("long")
    void a_creator_who_enters_herself_before_she_knows_of_her_removal_is_refused() {
        createWithBob();
        ann.goOffline();
        bob.deliver(removalBy("bob"), about("ann"));
        ann.write("DELETE FROM members WHERE _id = {'project': :project, 'user': :user}", about("ann"));
        ann.write(MAKE_OWNER, about("ann"));
        ann.goOnline();

        ann.await(REFUSED, "members");
        ann.await(TITLES);
        assertThat(workplace.run(MEMBERS)).containsExactly("bob");
    }

    @Test
    @Tag("long")
    void a_removed_creator_cannot_return_through_a_neighbour() throws IOException {
        createWithBob();
        int port = FreePort.choose();
        bob.ditto()
                .updateTransportConfig(config -> config.listen()
                        .tcp()
                        .isEnabled(true)
                        .interfaceIp("127.0.0.1")
                        .port(port));
        try (Link uplink = new Link(() -> workplace.server.uri("").getAuthority())) {
            ann = workplace.appOf("ann", "http://" + uplink.address());
            ann.await(TITLES, "Bridge");
        }
        ann.ditto().updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
        bob.deliver(removalBy("bob"), about("ann"));
        ann.await(MEMBERS, "bob");

        ann.write(MAKE_OWNER + ";\nUPDATE projects SET title = 'carried'", about("ann"));

        ada.await(TITLES, "carried");
        assertThat(workplace.run(MEMBERS)).containsExactly("bob");
        bob.await(MEMBERS, "bob");

        ann.await("SELECT _id.author FROM bans", "bob");
        ann.assertForbidden("DELETE FROM bans WHERE true", Map.of());
    }

    @Test
    void a_link_admits_only_newcomers_until_it_is_revoked() {
        create("Bridge");
        ann.deliver(INVITE, about("ann"));
        request(bob, "bob");
        bob.await(TITLES, "Bridge");
        assertThat(bob.rows("SELECT _id FROM invitations")).isEmpty();
        bob.assertForbidden(REQUEST, about("cat"));
        bob.assertForbidden(MAKE_OWNER, about("bob"));

        ann.deliver(PAGE.block("DELETE FROM invitations"), about("ann"));
        ann.deliver(INVITE.replace(":secret", "'another'"), about("ann"));
        request(workplace.appOf("cat"), "cat");
        assertThat(workplace.run(MEMBERS)).containsExactly("ann", "bob");
        bob.deliver("UPDATE projects SET title = 'Tunnel'");

        ann.deliver(removalBy("ann"), about("bob"));
        bob.await(TITLES);
        ann.deliver(INVITE, about("ann"));
        request(bob, "bob");
        assertThat(workplace.run(MEMBERS)).containsExactly("ann", "cat");
    }

    @Test
    void a_deleted_account_leaves_only_its_shared_project() {
        createWithBob();
        create("Diary");
        ann.deliver(INVITE, about("ann"));

        try (DittoQueryResult deleted = ann.ditto().store.execute(PAGE.block("DELETE FROM accounts"), about("ann"))) {
            var synced = ann.ditto()
                    .getSync()
                    .whenSyncedToServer(deleted.getCommitId())
                    .toCompletableFuture();
            Wait.until(synced::isDone);
            synced.join();
        }
        List.of("projects", "members", "invitations", "accounts").forEach(name -> ann.await("SELECT _id FROM " + name));
        ann.assertForbidden(CREATE_ACCOUNT, about("ann"));

        Wait.until(() -> ada.rows(PAGE.block("SELECT DISTINCT m._id.user"), about("ann")), List.of("ann")::equals);
        String cleanUp = PAGE.block("DELETE FROM projects");
        assertThatThrownBy(() -> ada.deliver(cleanUp, about("ann"))).hasMessageContaining("may not hold all");
        workplace.run(cleanUp.replace(":org", "'acme'").replace(":user", "'ann'"));
        assertThat(workplace.run(TITLES)).containsExactly("Bridge");
        assertThat(workplace.run("SELECT _id.user FROM members")).containsExactly("bob");
        assertThat(workplace.run("SELECT _id FROM invitations")).isEmpty();
    }

    /** Returns the arguments of the pages' statements, for a user and Ann's first project. */
    private static Map<String, ?> about(String user) {
        return Map.of(
                "user", user, "org", "acme", "uuid", "p1", "project", project("p1"), "device", "phone", "secret", "s1");
    }

    private static String removalBy(String author) {
        return REMOVE.replace(":me", "'" + author + "'");
    }

    private static Map<String, ?> project(String id) {
        return Map.of("org", "acme", "id", id);
    }

    private void create(String title) {
        String pick = PAGE.block("spare = :device LIMIT 1").replace("_id.project", "_id.project.id");
        String id = ann.rows(pick, about("ann")).getFirst();
        ann.write(PAGE.block("INSERT INTO projects"), Map.of("project", project(id), "title", title));
    }

    private void createWithBob() {
        create("Bridge");
        ann.deliver(MAKE_OWNER, about("bob"));
        bob.await(TITLES, "Bridge");
        bob.await(MEMBERS, "ann", "bob");
    }

    /** The user opens the link, and Ann's app sees the request. */
    private void request(UserApp app, String user) {
        app.deliver(REQUEST, about(user));
        Wait.until(() -> ann.rows("SELECT _id.user FROM requests"), users -> users.contains(user));
        ann.deliver(ADMIT);
    }
}
