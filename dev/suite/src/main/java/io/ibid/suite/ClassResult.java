package io.ibid.suite;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What Surefire reports of a class and its nested classes. It writes no report if the tags exclude all their tests.
 *
 * @param methodSeconds the time of each test, by its name
 * @param failures one line for each test that has failed
 */
record ClassResult(
        TestClass test, TestCounts counts, double seconds, Map<String, Double> methodSeconds, List<String> failures) {
    private static final Pattern MISSING = Pattern.compile("(\\S+) is not installed");

    static List<Path> reports(Path target, TestClass test, TestVariant variant) throws IOException {
        String suffix = variant.isAlone() ? "-alone" : "";
        return LocalSystem.list(
                target.resolve("surefire-reports"),
                "TEST-" + Pattern.quote(test.name()) + "(\\$[^-]*)?" + suffix + "\\.xml");
    }

    static ClassResult read(TestClass test, List<Path> reports) throws IOException {
        TestCounts counts = TestCounts.NONE;
        double seconds = 0;
        Map<String, Double> methodSeconds = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (Path report : reports) {
            XmlElement suite = XmlElement.read(report);
            seconds += secondsOf(suite);
            for (XmlElement method : suite.descendants("testcase")) {
                String name = method.attribute("classname") + "." + method.attribute("name");
                Optional<XmlElement> failure = method.child("failure").or(() -> method.child("error"));
                failure.ifPresent(element -> failures.add("FAILED " + name + messageOf(element)));
                counts = counts.plus(failure.isPresent() ? new TestCounts(0, 1, 0, Set.of()) : passedOrSkipped(method));
                methodSeconds.put(name, secondsOf(method));
            }
        }
        return new ClassResult(test, counts, seconds, methodSeconds, failures);
    }

    private static TestCounts passedOrSkipped(XmlElement method) {
        return method.child("skipped")
                .map(skipped -> MISSING.matcher(skipped.attribute("message") + " " + skipped.text())
                        .results())
                .map(missing -> new TestCounts(
                        0, 0, 1, missing.map(match -> match.group(1)).collect(toSet())))
                .orElse(new TestCounts(1, 0, 0, Set.of()));
    }

    private static double secondsOf(XmlElement element) {
        return Double.parseDouble("0" + element.attribute("time").replace(",", ""));
    }

    /** The message of a failed program is its output, which names the cause at its end. */
    private static String messageOf(XmlElement failure) {
        String message = failure.attribute("message").strip().replaceAll("\\s+", " ");
        if (message.length() > 800) {
            message = message.substring(0, 300) + " ... " + message.substring(message.length() - 495);
        }
        return message.isEmpty() ? "" : ": " + message;
    }
}
