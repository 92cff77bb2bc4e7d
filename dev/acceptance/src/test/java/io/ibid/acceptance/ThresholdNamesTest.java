package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Threshold;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A tiny value is drawn from the threshold's name, and reports print only the name. */
@Reads("*/src/main/java")
class ThresholdNamesTest {
    @Test
    void names_are_unique_across_modules() throws Exception {
        List<Threshold> all = new ArrayList<>();
        for (Path module : Checkout.modules()) {
            Path sources = Checkout.ROOT.resolve(module).resolve("src/main/java");
            for (String name : Files.isDirectory(sources) ? thresholdEnums(sources) : List.<String>of()) {
                all.addAll(
                        List.of(Class.forName(name).asSubclass(Threshold.class).getEnumConstants()));
            }
        }
        assertThat(all)
                .extracting(Threshold::name)
                .contains("ENTRY_BYTES", "UPLOAD_BYTES")
                .doesNotHaveDuplicates();
    }

    private static List<String> thresholdEnums(Path sources) throws IOException {
        try (Stream<Path> files = Files.walk(sources)) {
            return files.filter(file -> file.getFileName().toString().matches(".+Threshold\\.java"))
                    .map(file -> sources.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replaceAll("[/\\\\]", "."))
                    .toList();
        }
    }
}
