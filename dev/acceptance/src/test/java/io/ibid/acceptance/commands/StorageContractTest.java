package io.ibid.acceptance.commands;

import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.simulation.contract.StorageContract;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The production storage keeps the contract that the simulator relies on. The test is here because the peer's module
 * and the simulator's do not depend on each other, and are built and tested in parallel.
 */
@Tag("slow")
@ParameterizedClass
@EnumSource(StoreKind.class)
class StorageContractTest {
    @Parameter
    private StoreKind kind;

    @TempDir
    private Path folder;

    @TestFactory
    Stream<DynamicTest> the_small_profile_keeps_the_contract() {
        return contract(Profile.SMALL);
    }

    @TestFactory
    Stream<DynamicTest> the_server_profile_keeps_the_contract() {
        return contract(Profile.SERVER);
    }

    private Stream<DynamicTest> contract(Profile profile) {
        return StorageContract.checks().stream()
                .map(check -> DynamicTest.dynamicTest(check.sentence(), () -> {
                    Path directory =
                            folder.resolve(profile + " " + check.sentence().hashCode());
                    check.run(() -> kind.engine().open(directory, profile));
                }));
    }
}
