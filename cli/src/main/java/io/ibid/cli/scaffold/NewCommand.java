package io.ibid.cli.scaffold;

import io.ibid.transfer.message.CommandFailure;
import io.ibid.transfer.message.FileErrors;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ./ibid new}: writes an app from a template. */
@Command(
        name = "new",
        description = {
            "Write a small app that syncs through a local server.",
            "It has a schema, a login, a test, a README, and its own copy of the SDK and the manual."
        },
        footerHeading = "%nExample:%n",
        footer = "  ./ibid new ../todo --template java")
public final class NewCommand implements Callable<Integer> {
    @Parameters(arity = "0..1", paramLabel = "NAME", description = "The app's folder, which must be absent or empty.")
    private @Nullable Path folder;

    @Option(
            names = {"-t", "--template"},
            paramLabel = "TEMPLATE",
            description = "The kind of app, such as java or react. Without this option, the command lists all.")
    private @Nullable String templateName;

    @Option(
            names = "--release",
            paramLabel = "DIR",
            description = "The folder with the files of the release. Default: the folder in which the archive was"
                    + " unpacked, and then ~/ibid-release. A clone builds the files instead.")
    private @Nullable Path release;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        try {
            IbidHome home = IbidHome.ofThisProcess();
            Template template = choose(Template.allIn(home.examples()));
            if (folder == null || folder.toString().isEmpty()) {
                throw CommandFailure.usage(
                        "name the app's folder: " + spec.qualifiedName() + " todo --template " + template.name());
            }
            AppFolder app = new AppFolder(folder);
            app.requirePathWithout(template.unsupported());
            app.requireVacant(); // before a build costs minutes
            ReleaseFolders releases = release == null ? home.provide(template) : new ReleaseFolders(List.of(release));
            Map<String, byte[]> files = new AppSources(template, home, app.name()).read();
            for (String glob : template.files()) {
                files.putAll(releases.vendorFiles(glob, template.packageOptions()));
            }
            if (!template.libraries().isEmpty()) {
                releases.mavenRepository().select(template.libraries()).addTo(files);
            }
            app.write(files);
            printNextSteps(home, template, app);
            return 0;
        } catch (IOException e) {
            String file = e instanceof FileSystemException failure ? failure.getFile() + ": " : "";
            throw CommandFailure.failure("cannot write the app: " + file + FileErrors.reason(e));
        }
    }

    private Template choose(List<Template> templates) {
        for (Template template : templates) {
            if (template.name().equals(templateName)) {
                return template;
            }
        }
        String problem = templateName == null ? "the app needs a template" : "there is no template " + templateName;
        throw CommandFailure.usage(problem + "; choose one with --template: "
                + templates.stream()
                        .map(template -> template.name() + " (" + template.description() + ")")
                        .collect(Collectors.joining(", ")));
    }

    private void printNextSteps(IbidHome home, Template template, AppFolder app) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf("Wrote %s to %s. Start its server:%n%n", template.description(), app.path());
        out.printf(
                "  %s serve --config %s%n%n",
                quote(home.launcher()), quote(app.path().resolve("server.yaml")));
        out.printf("Then, in another terminal:%n%n  cd %s%n", quote(app.path()));
        for (String command : template.commands()) {
            out.println("  " + command.replace(Template.APP_NAME, app.name()));
        }
        out.printf("%nREADME.md shows how to sync with a second app.%n");
    }

    /** Returns the path as one word of this system's shell. */
    static String quote(Path path) {
        String word = path.toString();
        if (IbidHome.IS_WINDOWS) {
            return word.matches("[\\w:\\\\.~-]+") ? word : '"' + word + '"';
        }
        return word.matches("[\\w/.-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
