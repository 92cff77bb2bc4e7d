package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A sync scope causes a warning only if it keeps a collection from a peer that has asked for it and has no other
 * source.
 */
class ScopeWarningTest {

    @ParameterizedTest
    @CsvSource({
        "LOCAL_PEER_ONLY, true, 0",
        "SMALL_PEERS_ONLY, true, 0",
        "BIG_PEER_ONLY, false, 0",
        "LOCAL_PEER_ONLY, false, 1"
    })
    void warnings_of_a_withheld_collection(SyncScope scope, boolean isServer, int expected) {
        Lab lab = new Lab();
        SimulatedPeer remote = lab.peer(isServer);
        SimulatedPeer till = lab.peer(false);

        List<String> warnings = Warnings.of("io.ibid", () -> {
            lab.start(remote, List.of(), isServer ? new String[0] : new String[] {"SELECT * FROM drafts"});
            lab.start(till, List.of(remote));
            Lab.process(till).restrictTo(new SyncScopes(new TreeMap<>(Map.of("drafts", scope))));
            lab.run(1_000);
            lab.write(till, transaction -> Lab.insert(transaction, "drafts", "1"));
            lab.run(5_000);
        });

        assertThat(warnings).hasSize(expected);
        assertThat(Lab.knows(remote, "drafts", "1")).isFalse();
    }
}
