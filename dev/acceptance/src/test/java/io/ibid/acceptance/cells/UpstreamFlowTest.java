package io.ibid.acceptance.cells;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.settings.SyncScope;
import io.ibid.runtime.diagnosis.UpstreamFlow;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpstreamFlowTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # scope,          subscribed, own collection, flow of orders
            SMALL_PEERS_ONLY, false,      orders,         KEPT
            SMALL_PEERS_ONLY, true,       orders,         KEPT
            LOCAL_PEER_ONLY,  false,      ,               KEPT
            ,                 false,      orders,         SCOPE_LOST
            ,                 true,       orders,         SCOPE_LOST
            ,                 false,      order,          UNDECLARED
            ,                 true,       shifts,         SHARED
            ALL_PEERS,        false,      shifts,         SENT
            BIG_PEER_ONLY,    false,      shifts,         SENT
            ,                 false,      ,               SENT
            ,                 true,       ,               SHARED
            """)
    void only_a_cell_leaks_and_only_without_a_scope(
            SyncScope scope, boolean isSubscribed, String own, UpstreamFlow flow) {
        assertThat(UpstreamFlow.of("orders", scope, isSubscribed, own == null ? Set.of() : Set.of(own)))
                .isEqualTo(flow);
    }
}
