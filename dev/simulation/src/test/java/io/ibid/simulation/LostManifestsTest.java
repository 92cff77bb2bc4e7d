package io.ibid.simulation;

import static io.ibid.simulation.AttachmentLab.ALL_PHOTOS;
import static io.ibid.simulation.AttachmentLab.PHOTOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.FileDisk;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to both manifests destroys no entry, but the salvage cannot know that. */
@Tag("slow")
class LostManifestsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void undelivered_work_is_hidden_until_its_delivery_only_if_the_spare_users_are_lost_too(boolean losesSpare) {
        SessionFixture.silenceLogs();
        Shops shops = new Shops();
        Lab lab = shops.lab;
        SimulatedPeer till = lab.peer(false);
        till.useFiles(new Inspection());
        shops.logIn(till, Shops.of("a"));
        lab.start(till, List.of(), ALL_PHOTOS);
        lab.run(1_000);
        shops.put(till, "a/1", "offline");
        lab.run(1_000);
        till.die(false);
        List<String> damaged =
                losesSpare ? List.of("manifest-a", "manifest-b", "names") : List.of("manifest-a", "manifest-b");
        damaged.forEach(name -> Objects.requireNonNull(till.files()).damage(name, FileDisk.Damage.GARBAGE_SECTOR));

        lab.start(till, List.of(), ALL_PHOTOS);
        lab.run(1_000);

        assertThat(Lab.knows(till, PHOTOS, "a/1")).isEqualTo(!losesSpare);
        assertThat(Objects.requireNonNull(till.files()).takeDestruction().coversUsers())
                .isEqualTo(losesSpare);

        Lab.process(till).database().sync().connect(shops.server.address());
        lab.run(10_000);

        assertThat(Shops.text(shops.server, "a/1")).isEqualTo("offline");
        assertThat(Shops.text(till, "a/1")).isEqualTo("offline");
    }
}
