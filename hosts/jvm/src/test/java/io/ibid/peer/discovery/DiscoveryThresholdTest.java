package io.ibid.peer.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import io.ibid.peer.discovery.mdns.MdnsDiscoveryTest;
import io.ibid.peer.discovery.mdns.MdnsProtocolTest;
import io.ibid.peer.threshold.DiscoveryThreshold;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Crosses every threshold of discovery, by the tests of its parts. */
@Tag("slow")
final class DiscoveryThresholdTest {
    @Test
    void both_sides_of_every_threshold_are_reached(@TempDir Path folder) throws Exception {
        Tuning tuning = Tuning.production();
        try (Tuning.Scope scope = tuning.install()) {
            new NeighbourTableTest().the_longest_announcement_fits_one_string_of_a_txt_record();
            new NeighbourTableTest().an_announcement_lasts_until_it_is_withdrawn_or_not_repeated();
            new NeighbourTableTest().a_flood_displaces_no_neighbour();
            NeighbourFileTest file = new NeighbourFileTest();
            file.folder = folder;
            file.the_neighbours_heard_longest_ago_are_dropped();
            new MdnsProtocolTest().the_search_for_a_vanished_peer_backs_off();
            new MdnsProtocolTest().many_names_without_a_txt_record_cause_one_query_a_second_for_a_while();
            new MdnsProtocolTest().a_flood_of_names_does_not_disturb_discovery();
            new MdnsDiscoveryTest().malformed_and_oversized_packets_harm_nothing();
            new MdnsDiscoveryTest().after_sleep_the_service_is_published_afresh();
            new MdnsDiscoveryTest().the_filter_and_the_limit_choose_the_interfaces();
        }
        assertThat(tuning.coverage().gaps(DiscoveryThreshold.values())).isEmpty();
    }
}
