package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.simulation.disk.Inspection;
import io.ibid.simulation.machine.FileDisk;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The files of a store open after a salvage, but its database cannot load them. */
@Tag("slow")
class FailedSalvageTest extends SessionFixture {
    @Test
    void a_store_that_cannot_be_reloaded_stays_closed_until_the_next_salvage() {
        device = lab.peer(false);
        device.useFiles(new Inspection());
        lab.start(device, List.of());
        insertCars(device, 100);
        device.die(false);
        lab.start(device, List.of());
        lab.run(100);
        FileDisk files = Objects.requireNonNull(device.files());
        IbidException unreadable = new IbidException(ErrorCode.STORE_BACKEND, "input/output error");
        device.onStoreLoading = () -> {
            throw unreadable;
        };
        for (int i = 0; i < 20; i++) {
            files.damage(FileDisk.Damage.SEVERAL_BITS);
        }
        assertThat(files.readAll()).isNotNull();
        lab.run(100);

        assertThat(Lab.process(device).database().damageWatch().lastFailure()).isSameAs(unreadable);
        assertThat(files.isOpen()).isFalse();

        device.onStoreLoading = () -> {};
        lab.run(10_000);
        lab.write(device, t -> Lab.insert(t, "cars", "later", "n", 1));
        assertThat(Lab.field(device, "cars", "later", "n")).isEqualTo("1");
    }
}
