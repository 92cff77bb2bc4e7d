package io.ibid.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GuideTabsTest {
    private static final List<String> LANGUAGES =
            List.of("JavaScript", "Kotlin", "Java", "Python", "Dart", "Swift", "C#", "Go", "Rust", "C++", "C");
    private static final Pattern LABEL = Pattern.compile("(?<=<summary>).*(?=</summary>)");

    @Test
    void a_group_of_tabs_has_all_languages_or_none() throws IOException {
        for (Path page : GuideTabs.pages()) {
            for (String group : Files.readString(page).split("<details open>", -1)) {
                List<String> labels =
                        LABEL.matcher(group).results().map(MatchResult::group).toList();
                if (labels.stream().anyMatch(LANGUAGES::contains)) {
                    assertThat(labels).as("%s", page).isEqualTo(LANGUAGES);
                }
            }
        }
    }

    /** The tests of these SDKs would compile no other block. */
    @ParameterizedTest
    @ValueSource(strings = {"python", "dart", "swift", "csharp", "go", "rust", "cpp", "c"})
    void a_block_begins_a_tab_or_is_on_the_page_of_its_language(String language) throws IOException {
        for (Path page : GuideTabs.pages()) {
            if (!page.endsWith(language + ".md") && !page.endsWith("flutter.md")) {
                assertThat(Files.readAllLines(page))
                        .filteredOn(("```" + language)::equals)
                        .as("%s", page)
                        .hasSameSizeAs(GuideTabs.blocks(page, language));
            }
        }
    }
}
