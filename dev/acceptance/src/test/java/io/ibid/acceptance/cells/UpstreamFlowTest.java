package io.ibid.acceptance.cells;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.runtime.diagnosis.UpstreamFlow;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpstreamFlowTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # scope,          subscribed, cell,  flow
            SMALL_PEERS_ONLY, false,      true,  KEPT
            SMALL_PEERS_ONLY, true,       true,  KEPT
            LOCAL_PEER_ONLY,  false,      false, KEPT
            ,                 false,      true,  UNDECLARED
            ,                 true,       true,  SHARED
            ALL_PEERS,        false,      true,  SENT
            BIG_PEER_ONLY,    false,      true,  SENT
            ,                 false,      false, SENT
            ,                 true,       false, SHARED
            """)
    void only_a_cell_without_a_scope_leaks(SyncScope scope, boolean isSubscribed, boolean isCell, UpstreamFlow flow) {
        assertThat(UpstreamFlow.of(scope, isSubscribed, isCell)).isEqualTo(flow);
    }
}
