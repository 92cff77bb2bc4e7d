package io.ibid.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the reference's recipes for identity providers. */
final class Recipe {
    private static final Path PAGE = Path.of("../docs/reference/logins.md");

    private Recipe() {}

    /** The login options below a heading. Their file of permissions is written into the folder. */
    static List<String> options(String heading, Path folder) throws IOException {
        Matcher recipe = Pattern.compile(
                        "## " + heading + "\n.*?```sh\nibid serve --data \\S+ (.*?)```.*?```json\n(.*?)```",
                        Pattern.DOTALL)
                .matcher(Files.readString(PAGE));
        assertThat(recipe.find()).as(heading).isTrue();
        Path permissions = Files.writeString(folder.resolve("permissions.json"), recipe.group(2));
        List<String> options = new ArrayList<>(List.of(recipe.group(1).strip().split("[\\s\\\\]+")));
        options.replaceAll(option -> option.replace("permissions.json", permissions.toString()));
        return options;
    }
}
