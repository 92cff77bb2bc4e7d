package io.ibid.bridge.linked;

import io.ibid.bridge.image.ImageBluezTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Shows that the linked runtime has the modules and services that the BlueZ driver needs. */
@Tag("long")
@EnabledIfSystemProperty(named = "ibid.native.linked", matches = ".+")
class LinkedBluezTest extends ImageBluezTest {
    @Override
    protected Path archive() {
        return Path.of(System.getProperty("ibid.native.linked"));
    }
}
