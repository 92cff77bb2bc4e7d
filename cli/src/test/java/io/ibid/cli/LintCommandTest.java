package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LintCommandTest {
    private static final List<String> EXAMPLES = List.of(
            "android",
            "flutter",
            "inspections",
            "java",
            "node",
            "python",
            "react-native",
            "service",
            "svelte",
            "vue",
            "web");

    @TempDir
    private Path folder;

    private Path schema;

    @BeforeEach
    void writeSchema() throws IOException {
        schema = Files.writeString(folder.resolve("schema.dql"), "COLLECTION work (status STRING, note STRING);");
    }

    /** In the sources, ¶ is a line break. */
    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '~', textBlock = """
            java   § char c = '"'; run("SELECT * FROM work WHERE note = \\"a\\" AND stauts = 1");
            java   § run("SELECT * FROM work " // why¶ + "WHERE stauts = 1");
            java   § run(\"""¶  SELECT * \\¶  FROM work¶  WHERE note = '\\u00e9😀' AND stauts = 1\""");
            kt     § val a = "${b("}")}"; run(\"""¶ |SELECT * FROM work¶ |WHERE stauts = '$'\""".trimMargin())
            ts     § const r = /[`'"]/; run(`SELECT * FROM work¶ WHERE stauts = 1`);
            tsx    § <p>Don't</p>¶{use('SELECT * FROM work WHERE note = \\'a\\' AND stauts = 1')}
            vue    § <b v-if="`${run("SELECT stauts FROM work")}`" />¶<script>`${run("SELECT stauts FROM work")}`</script>
            py     § # don't¶a = 7 // 2; run(r"SELECT * FROM work "¶  '''WHERE stauts = {'a': 1}''')
            dart   § run('SELECT * FROM work '¶ r'WHERE note = "$a" AND stauts = 1');
            swift  § run(#"SELECT * FROM work WHERE note = "a" AND stauts = 1"#)
            cs     § Run(@"SELECT * FROM work¶ WHERE note = ""a"" AND stauts = 1");
            cs     § Run(\"""SELECT * FROM work WHERE note = "a" AND stauts = 1\""");
            go     § run('`', `SELECT * FROM work WHERE stauts = "a"`)
            rs     § fn f<'a>(s: &'a str) { run(r#"SELECT * FROM work WHERE note = "a" AND stauts = 1"#) }
            cpp    § run(R"q(SELECT * FROM work WHERE note IN ("a"))q" " AND stauts = 1");
            js     § run('select stauts from work');
            js     § run("SELECT * FROM work WHERE note LIKE '%s%' AND stauts = 1");
            js     § run("UPDATE work SET stauts = 'a' WHERE _id != {}");
            tsx    § <a>https://example.com</a>{use('SELECT stauts FROM work')}
            js     § const a = () => /`/;¶run('SELECT stauts FROM work');
            kt     § run(\"""SELECT * FROM work\""".trimIndent() + " WHERE stauts = 1")
            kt     § run(\"""SELECT * FROM work¶ >WHERE stauts = 1\""".trimMargin(">"))
            py     § a = f"{b(1)}"¶QUERY = "SELECT stauts FROM work"¶'Explains the query.'
            py     § QUERY = "SELECT * FROM work " \\¶ "WHERE stauts = 1"
            """)
    void a_misspelt_field_has_its_position_in_the_source(String extension, String written) throws IOException {
        for (String lineEnd : List.of("\n", "\r\n")) {
            String source = written.replace("¶", lineEnd);
            String before = source.substring(0, source.lastIndexOf("stauts"));
            String lastLine = before.substring(before.lastIndexOf('\n') + 1);
            Invocation lint = lint(extension, source);
            assertThat(lint.code()).isEqualTo(1);
            assertThat(lint.out())
                    .contains(":" + before.split("\n", -1).length + ":"
                            + (lastLine.codePoints().count() + 1) + ": error: ")
                    .contains("did you mean status?");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '§', quoteCharacter = '~', textBlock = """
            java   § run("SELECT * FROM work WHERE " + field + " = 1");
            java   § run("SELECT * FROM work WHERE %s = 1".formatted(field));
            java   § text.append("SELECT * FROM work WHERE ");
            java   § run(start + "SELECT note FROM work)");
            kt     § run("SELECT * FROM work WHERE $field = 1")
            ts     § run(`SELECT * FROM ${name} WHERE a = 1`);
            py     § run(f"SELECT * FROM work WHERE {field} = 1")
            dart   § run('SELECT * FROM work WHERE ${fields['a']} = 1');
            swift  § run("SELECT * FROM work WHERE \\(field) = 1")
            cs     § Run($"SELECT * FROM work WHERE {field} = 1");
            go     § run(fmt.Sprintf("SELECT * FROM work WHERE %v = 1", field))
            rs     § run(&format!("SELECT * FROM work WHERE {field} = 1"))
            c      § run("SELECT w.note FROM work " ALIAS);
            js     § run('SELECT ' + fields + ' FROM work');
            js     § run('UPDATE ' + name + ' SET note = 1');
            js     § run('SELECT * FROM work WHERE #a'.replace('#a', condition));
            py     § run("SELECT * FROM work WHERE %(field)s = 1" % names)
            py     § run("SELECT * FROM work WHERE _id > {:.2f}".format(least))
            py     § run("SELECT * FROM {0.name}".format(table))
            py     § template = "INSERT INTO work DOCUMENTS ({{'note': {}}})"
            c      § sprintf(text, "SELECT note%d FROM work", n);
            c      § sprintf(text, "SELECT * FROM work LIMIT %i", n);
            rs     § run(&format!("SELECT * FROM work LIMIT {}", n))
            """)
    void a_statement_that_is_built_at_run_time_is_counted(String extension, String source) throws IOException {
        assertThat(lint(extension, source).output())
                .contains("unchecked: ")
                .contains("statements checked: 0, errors: 0, warnings: 0, built at run time: 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "show('Select one from the list');",
                "show('UPDATE YOUR SET OF KEYS', 'DELETE FROM LIST', 'Delete from word', 'DELETE work');",
                "describe('DELETE /work', 'UPDATE changes work');",
                "sqlite('select * from users where id = ?');",
                "// run('SELECT stauts FROM work');",
                "/* run('SELECT stauts FROM work'); */",
                "sqlite('SELECT a FROM b WHERE c = ?'); // ibid-lint: ignore",
                "// ibid-lint: ignore\nsqlite('SELECT a FROM b WHERE c = ?');",
                "// ibid-lint: ignore-file\n\n\nsqlite('SELECT a FROM b WHERE c = ?');"
            })
    void other_text_is_no_statement(String source) throws IOException {
        assertThat(lint("js", source).output()).startsWith("statements checked: 0, errors: 0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELCT * FROM work",
                "SELECT note FORM work",
                "INSERT work DOCUMENTS (:a)",
                "DELETE work WHERE true",
                "UPDATE work ST note = :a",
                "select * from wrok",
                "select * from work wher note = :a"
            })
    void a_typo_does_not_hide_its_statement(String statement) throws IOException {
        assertThat(lint("js", "run('" + statement + "')").out()).contains("statements checked: 1, errors: 1");
    }

    @Test
    void a_nested_comment_is_skipped_whole() throws IOException {
        assertThat(lint("kt", "/* /* a */ run(\"SELECT a FROM work\") */").output())
                .startsWith("statements checked: 0");
    }

    @Test
    void the_error_of_other_sql_names_the_comment_that_excludes_it() throws IOException {
        assertThat(lint("js", "sqlite('SELECT * FROM users WHERE id = ?')").out())
                .contains("ibid-lint: ignore");
        assertThat(lint("js", "run('SELECT stauts FROM work')").out()).doesNotContain("ibid-lint: ignore");
    }

    @Test
    void a_package_may_have_the_name_of_a_build_folder() throws IOException {
        for (String name : List.of("pom.xml", "env/pyvenv.cfg", "env/a.py", "target/A.java", "src/vendor/A.java")) {
            Files.createDirectories(folder.resolve(name).getParent());
            Files.writeString(folder.resolve(name), "run(\"SELECT * FROM work\");");
        }
        assertThat(Invocation.of("lint", folder).output()).startsWith("statements checked: 1,");
    }

    @Test
    void a_forgotten_schema_option_is_named() throws IOException {
        Path file = Files.writeString(folder.resolve("a.js"), "");
        assertThat(Invocation.of("lint", file).output()).contains("without --schema");
        assertThat(Invocation.of("lint", schema, file).err()).contains("write --schema");
    }

    @Test
    void only_the_near_miss_of_a_collection_is_an_error() throws IOException {
        assertThat(lint("js", "run('DELETE FROM wrok WHERE true')").out())
                .contains(":1:18: error: the collection wrok is not declared, did you mean work?", "warnings: 0");
        assertThat(lint("js", "run('DELETE FROM drafts WHERE true')").code()).isZero();
        assertThat(lint("js", "run('DELETE FROM words WHERE true')").code()).isZero();
    }

    @Test
    void without_a_schema_the_syntax_is_checked() throws IOException {
        Path file = Files.writeString(folder.resolve("a.js"), "run('SELECT stauts FROM work', 'SELECT * FORM work')");
        Invocation lint = Invocation.of("lint", "--format", "json", file);
        assertThat(lint.out().lines()).singleElement().asString().contains("\"column\":42", "\"severity\":\"error\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "windows-1252"})
    void a_source_need_not_be_utf8(String encoding) throws IOException {
        Path file = folder.resolve("a.cs");
        Files.writeString(file, "// größe\nRun(\"SELECT stauts FROM work\");", Charset.forName(encoding));
        assertThat(Invocation.of("lint", "--schema", schema, file).out()).contains(":2:13: error: ");
    }

    @Test
    void a_folder_with_only_dependencies_is_refused() throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("node_modules")).resolve("a.js"), "");
        assertThat(Invocation.of("lint", folder).err()).contains("has no source file");
    }

    @Test
    @Tag("slow")
    void the_manual_raises_no_alarm() throws IOException {
        Map<String, String> extensions = Map.of("kotlin", "kt", "python", "py", "csharp", "cs", "rust", "rs");
        List<Path> pages;
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            pages = files.filter(file -> file.toString().endsWith(".md")).toList();
        }
        for (Path page : pages) {
            for (MatchResult block : matches("(?s)```(\\w+)\n(.*?)```", Files.readString(page))) {
                String extension = extensions.getOrDefault(block.group(1), block.group(1));
                Files.writeString(
                        folder.resolve(page.getFileName() + "-" + block.start() + "." + extension), block.group(2));
            }
        }
        Invocation lint = Invocation.of("lint", folder);
        // The Python guide shows this error on purpose.
        assertThat(lint.out()).contains("found FORM").containsPattern("checked: \\d{3}, errors: 1, warnings: 0");
    }

    @Test
    @Tag("slow")
    void the_examples_raise_no_alarm() {
        for (String name : EXAMPLES) {
            Path example = Path.of("../examples", name);
            assertThat(Invocation.of("lint", "--schema", example.resolve("schema.dql"), example)
                            .output())
                    .contains("errors: 0, warnings: 0");
        }
    }

    /** Doubles the last letter of one declared name at a time, in each statement that stands on one line. A string value is no name. */
    @Test
    @Tag("slow")
    void nearly_all_typos_in_the_examples_are_found() throws IOException {
        int planted = 0;
        int found = 0;
        for (String name : EXAMPLES) {
            Path example = Path.of("../examples", name);
            String declarations =
                    Files.readString(example.resolve("schema.dql")).replaceAll("--.*", "");
            Path copies = Files.createDirectory(folder.resolve(name));
            List<Path> mutants = new ArrayList<>();
            for (Path file : sources(example)) {
                String source = Files.readString(file);
                for (MatchResult statement : matches("([\"'`])(SELECT|INSERT|UPDATE|DELETE|EVICT) .*?\\1", source)) {
                    for (MatchResult word : matches("(?<![:\\w])[a-z]\\w{2,}+(?!'[^:])", statement.group())) {
                        int end = statement.start() + word.end();
                        if (!statement.group().contains("system:")
                                && !matches("(?<!')\\b" + word.group() + "\\b", declarations)
                                        .isEmpty()) {
                            mutants.add(Files.writeString(
                                    copies.resolve(end + "-" + file.getFileName()),
                                    source.substring(0, end) + source.substring(end - 1)));
                        }
                    }
                }
            }
            String out = Invocation.of("lint", "--schema", example.resolve("schema.dql"), copies)
                    .out();
            planted += mutants.size();
            for (Path mutant : mutants) {
                found += matches(Pattern.quote(mutant.toString()) + ":\\d+:\\d+: error", out)
                                .isEmpty()
                        ? 0
                        : 1;
            }
        }
        assertThat(planted).isGreaterThanOrEqualTo(100);
        assertThat(found).isGreaterThanOrEqualTo((planted * 95 + 99) / 100);
    }

    private static List<Path> sources(Path example) throws IOException {
        try (Stream<Path> files = Files.walk(example)) {
            return files.filter(
                            file -> example.relativize(file)
                                    .toString()
                                    .matches(
                                            "(?!.*(node_modules|target|build|dist|venv)/).*\\.(java|kt|tsx?|vue|svelte|py|dart)"))
                    .toList();
        }
    }

    private static List<MatchResult> matches(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().toList();
    }

    private Invocation lint(String extension, String source) throws IOException {
        return Invocation.of("lint", "--schema", schema, Files.writeString(folder.resolve("a." + extension), source));
    }
}
