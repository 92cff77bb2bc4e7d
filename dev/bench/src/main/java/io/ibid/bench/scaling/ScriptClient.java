package io.ibid.bench.scaling;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.libibid.Programs;
import io.ibid.bench.web.NpmProject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * A {@link JavaClient} in JavaScript or Python. The script reads each action as a line of JSON, and responds with its
 * own processor time as {@code ns}, or with an {@code error}.
 */
final class ScriptClient implements StatementClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final ChildProgram script;

    private ScriptClient(ProcessBuilder command) throws IOException {
        script = new ChildProgram(command.command().get(1), command.redirectError(ProcessBuilder.Redirect.INHERIT));
    }

    static ScriptClient ofJavaScript(NpmProject project, Path folder) throws IOException {
        return new ScriptClient(new ProcessBuilder("node", project.file("scaling.mjs") + "", folder.toString()));
    }

    static ScriptClient ofPython(Programs programs, Path folder) throws IOException, InterruptedException {
        Path script = Programs.checkout().resolve("dev/bench/scaling/client.py");
        return new ScriptClient(programs.python(script, folder.toString()));
    }

    @Override
    public Usage perform(Action action, String statement, Map<String, Object> arguments) throws IOException {
        Map<String, Object> request =
                Map.of("action", action, "statement", statement, "args", arguments, "ms", IDLE_MS);
        JsonNode response = JSON.readTree(script.call(JSON.writeValueAsString(request)));
        if (response.has("error")) {
            throw new BenchmarkFailure(response.get("error").asText());
        }
        return new Usage(response.get("ns").asDouble(), Double.NaN);
    }

    @Override
    public void close() {
        script.close();
    }
}
