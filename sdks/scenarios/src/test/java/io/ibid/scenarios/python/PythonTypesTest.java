package io.ibid.scenarios.python;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cli.Main;
import io.ibid.testkit.Checkout;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The output of {@code ibid types --python}. */
@Tag("slow")
final class PythonTypesTest {
    private static final Path SHAPES = Checkout.ROOT.resolve("cli/src/test/resources/io/ibid/cli/types/shapes.dql");

    /** Each name that Python treats specially has its own object, since one such name changes a type's syntax. */
    private static final String PYTHON_NAMES = """
            COLLECTION snakes (
              keyword (`from` STRING REQUIRED, other STRING),
              constant (`None` STRING),
              mangled (__secret STRING),
              dunder (__doc__ STRING, __annotations__ STRING),
              ligature (`ﬁ` STRING, fi STRING),
              builtin (str STRING, other STRING),
              module (typing STRING, other REGISTER),
              methods (items STRING, keys STRING, total STRING, self STRING, match STRING, type STRING));
            COLLECTION none (Snakes STRING, NoneDocumentInner STRING, `inner` (a STRING));
            COLLECTION `true` (`\"""\\\\N` (a STRING CHECK (a != '# type: ignore')));
            COLLECTION typing (a STRING);
            """;

    private static final String APP = """
            import typing
            from pathlib import Path

            from ibid import Ditto, DittoConfig

            from schema import Names, Snakes, Work, WorkItemsElement

            def filled(kind: type) -> dict[str, object]:
                hints = {name: (typing.get_args(hint) or [hint])[0] for name, hint in typing.get_type_hints(kind).items()}
                return {name: filled(hint) if typing.is_typeddict(hint) else name for name, hint in hints.items()}

            def rejected_by_mypy(work: Work, names: Names) -> None:
                work["serial"] = 1.5  # type: ignore[typeddict-item]
                work["status"] = None  # type: ignore[typeddict-item]
                names["first name"] = 1  # type: ignore[typeddict-item]
                names["frist name"] = "a"  # type: ignore[typeddict-unknown-key]
                Work(_id={"co": "acme"})  # type: ignore[typeddict-item]

            with Ditto.open(DittoConfig("types")) as ditto:
                execute = ditto.store.execute_sync
                execute("ALTER SYSTEM SET schema = :text", {"text": Path("schema.dql").read_text(encoding="utf-8")})
                photo = ditto.store.new_attachment(b"a photo", {"name": "valve"}).result()
                item = WorkItemsElement(_id="a", text=None, ok=True, photo=photo.token)
                work = Work(_id={"co": "acme"}, status="open", serial=-2**63, price=2**63 - 1, minutes=30, balance=1.5,
                            hash=bytes([1, 255]), position={"x": 1}, rooms={"hall": {"area": 2.5}}, grid=[[1]], items=[item])
                execute("INSERT INTO work DOCUMENTS (:work)", {"work": work})
                [read] = execute("SELECT * FROM work").decode(Work)
                assert read == work, read
                assert read["items"] and (token := read["items"][0]["photo"])
                assert ditto.store.fetch_attachment(token).result().data().result() == b"a photo"
                assert Work.__required_keys__ == {"_id", "status"}

                # The schema rejects an undeclared field, so a name that Python has altered fails here.
                for collection, document in {"names": filled(Names), "snakes": filled(Snakes)}.items():
                    execute(f"INSERT INTO {collection} DOCUMENTS (:document)", {"document": document})
                    assert execute(f"SELECT * FROM {collection}").rows == [document]
                [snakes] = execute("SELECT * FROM snakes").decode(Snakes)
                assert snakes["ligature"] == {"ﬁ": "ﬁ", "fi": "fi"}
            """;

    private final PythonSdk sdk = new PythonSdk();

    @TempDir
    Path folder;

    private Path app;
    private Path types;

    @BeforeEach
    void generate() throws Exception {
        Path schema = Files.writeString(folder.resolve("schema.dql"), Files.readString(SHAPES) + PYTHON_NAMES);
        StringWriter text = new StringWriter();
        PrintWriter output = new PrintWriter(text);
        assertThat(Main.run(output, output, "types", schema.toString(), "--python"))
                .as("%s", text)
                .isZero();
        types = Files.writeString(folder.resolve("schema.py"), text.toString());
        app = Files.writeString(folder.resolve("app.py"), APP);
    }

    @Test
    void a_typed_app_round_trips_its_values() throws Exception {
        sdk.python("-m", "mypy", "--strict", types, app).output();
        sdk.python("-W", "error", app).in(folder).output();
    }

    @Test
    @Tag("long")
    void the_types_work_at_run_time() throws Exception {
        PythonApp.createIn(folder).python("-W", "error", app).in(folder).output();
    }
}
