package io.ibid.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The machine's PostgreSQL with logical replication, in a temporary folder and on a free port of loopback. It can be
 * killed, started again and rolled back, and never outlives this JVM. Closing it deletes the folder.
 */
public final class LocalPostgres extends ChildProcess implements AutoCloseable {
    /** The superuser, whose password is {@link #password}. */
    public static final String USER = "postgres";

    /** Names the folder with the programs of the PostgreSQL to use. */
    private static final String VARIABLE = "IBID_POSTGRES_BIN";

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private static final String NOBODY = "65534";

    /** Runs its arguments, and shuts them down when stdin ends, whose other end this JVM holds. */
    private static final String TETHER = "exec 3<&0; ( (read -r _ <&3; kill -QUIT $$) >/dev/null 2>&1 & ); exec \"$@\"";

    private final Path programs;
    private final Path folder;
    private final List<String> settings;
    private final int port = Ports.choose();
    private final String password = UUID.randomUUID().toString();

    private LocalPostgres(Path programs, Path folder, List<String> settings) {
        super("PostgreSQL", folder.resolve("postgres.log"));
        this.programs = programs;
        this.folder = folder;
        this.settings = settings;
    }

    /**
     * Returns the folder with PostgreSQL's programs: that of {@code IBID_POSTGRES_BIN}, or else Debian's newest, or
     * else one on the PATH.
     */
    public static Optional<Path> find() {
        String chosen = System.getenv().getOrDefault(VARIABLE, "");
        Stream<Path> debian = Stream.ofNullable(new File("/usr/lib/postgresql").list())
                .flatMap(Stream::of)
                .filter(version -> version.matches("\\d{1,3}"))
                .sorted(Comparator.<String>comparingInt(Integer::parseInt).reversed())
                .map(version -> Path.of("/usr/lib/postgresql", version, "bin"));
        Stream<Path> onPath = Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .map(Path::of);
        return (chosen.isEmpty() ? Stream.concat(debian, onPath) : Stream.of(Path.of(chosen)))
                .filter(folder -> Stream.of("postgres", "initdb", "psql")
                        .allMatch(program -> Files.isExecutable(folder.resolve(program))))
                .findFirst()
                .map(Path::toAbsolutePath);
    }

    /**
     * Starts a PostgreSQL with the empty database {@code postgres}.
     *
     * @param settings such as {@code fsync=off}
     * @throws ClusterFailure that says how to install PostgreSQL, if the machine has none
     */
    public static LocalPostgres create(String... settings) {
        Path programs = find().orElseThrow(() -> new ClusterFailure("found no PostgreSQL; install it, on Debian with"
                + " `sudo apt-get install postgresql`, or set " + VARIABLE + " to the folder that has initdb"));
        try {
            // The temporary folder of root may be closed to other users.
            Path parent = Path.of(IS_ROOT ? "/tmp" : System.getProperty("java.io.tmpdir"));
            LocalPostgres postgres =
                    new LocalPostgres(programs, Files.createTempDirectory(parent, "ibid-postgres"), List.of(settings));
            postgres.initialize();
            postgres.start();
            return postgres;
        } catch (IOException e) {
            throw new ClusterFailure("cannot create a folder for PostgreSQL", e);
        }
    }

    private void initialize() throws IOException {
        Files.writeString(passwordFile(), password);
        if (IS_ROOT) {
            Files.setAttribute(folder, "unix:uid", Integer.valueOf(NOBODY));
            Files.setAttribute(passwordFile(), "unix:uid", Integer.valueOf(NOBODY));
        }
        List<String> command = unprivileged("initdb");
        command.addAll(List.of("--pgdata=" + data(), "--username=" + USER, "--pwfile=" + passwordFile()));
        command.addAll(List.of("--auth=scram-sha-256", "--encoding=UTF8", "--locale=C", "--no-sync"));
        run("initdb", new ProcessBuilder(command).directory(folder.toFile()), "");
        // Unlike an argument of the server, this line yields to ALTER SYSTEM.
        Files.writeString(
                data().resolve("postgresql.conf"), "max_slot_wal_keep_size = 10GB\n", StandardOpenOption.APPEND);
    }

    public int port() {
        return port;
    }

    public String password() {
        return password;
    }

    /** Returns a file that holds only the password. */
    public Path passwordFile() {
        return folder.resolve("password");
    }

    /** Returns the address of a database for the superuser, without the password. */
    public String url(String database) {
        return "postgresql://" + USER + "@" + Ports.HOST + ":" + port + "/" + database;
    }

    /** Returns the address of a database for JDBC, with the superuser and the password. */
    public String jdbcUrl(String database) {
        return "jdbc:postgresql://" + Ports.HOST + ":" + port + "/" + database + "?user=" + USER + "&password="
                + password;
    }

    /** Runs a script in {@code psql} up to its first error, and returns the rows, with {@code |} between columns. */
    public List<String> sql(String database, String script) {
        ProcessBuilder psql =
                client("psql", database, "--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "-vON_ERROR_STOP=1");
        psql.environment().put("PGOPTIONS", "-c client_min_messages=error");
        return run("psql", psql, script).lines().toList();
    }

    /**
     * Returns a superuser's script that gives the database's schemas, tables and publications to the ordinary role
     * {@code plain_owner}, and runs another script as that role. A managed host offers no more.
     */
    public static String asPlainOwner(String script) {
        return """
                DO $$ DECLARE object text; BEGIN
                  IF to_regrole('plain_owner') IS NULL THEN CREATE ROLE plain_owner; END IF;
                  FOR object IN
                    WITH own AS (SELECT * FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema)')
                    SELECT 'SCHEMA ' || quote_ident(nspname) FROM own WHERE nspowner <> to_regrole('plain_owner')
                    UNION ALL SELECT 'TABLE ' || c.oid::regclass FROM pg_class c JOIN own ON own.oid = relnamespace
                      WHERE relkind IN ('r', 'p', 'S') AND relowner <> to_regrole('plain_owner') AND NOT (relkind = 'S'
                        AND EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype IN ('a', 'i')))
                    UNION ALL SELECT 'PUBLICATION ' || quote_ident(pubname) FROM pg_publication WHERE NOT puballtables
                  LOOP EXECUTE 'ALTER ' || object || ' OWNER TO plain_owner'; END LOOP;
                  EXECUTE format('GRANT CREATE ON DATABASE %I TO plain_owner', current_database());
                END $$;
                SET SESSION AUTHORIZATION plain_owner;
                """ + script + "\nRESET SESSION AUTHORIZATION;";
    }

    /** Prepares a client such as {@code pgbench}, whose environment names the database and the superuser. */
    public ProcessBuilder client(String program, String database, String... arguments) {
        ProcessBuilder client = new ProcessBuilder(programs.resolve(program).toString());
        client.command().addAll(List.of(arguments));
        client.environment().keySet().removeIf(variable -> variable.startsWith("PG"));
        client.environment().put("PGHOST", Ports.HOST);
        client.environment().put("PGPORT", String.valueOf(port));
        client.environment().put("PGUSER", USER);
        client.environment().put("PGPASSWORD", password);
        client.environment().put("PGDATABASE", database);
        client.environment().put("PGCLIENTENCODING", "UTF8");
        return client;
    }

    @Override
    List<String> prepare() throws IOException {
        // The file of a killed server would make the next one wait for processes that nobody has reaped.
        Files.deleteIfExists(data().resolve("postmaster.pid"));
        List<String> command = new ArrayList<>(List.of("sh", "-c", TETHER, "sh"));
        command.addAll(unprivileged("postgres"));
        command.addAll(List.of("-D", data().toString(), "-h", Ports.HOST, "-p", String.valueOf(port), "-k", ""));
        // A killed server leaves its shared memory behind, unless that lies in its folder.
        Stream.concat(Stream.of("wal_level=logical", "dynamic_shared_memory_type=mmap"), settings.stream())
                .forEach(setting -> command.addAll(List.of("-c", setting)));
        return command;
    }

    /** The eighth line of the server's lock file is its status. */
    @Override
    boolean isReady() {
        Path lock = data().resolve("postmaster.pid");
        return Files.exists(lock) && lines(lock).stream().skip(7).anyMatch(line -> line.startsWith("ready"));
    }

    /** Sends SIGKILL to all processes of the server, so that its next start recovers from the WAL. */
    @Override
    public void kill() {
        if (!isAlive()) {
            return;
        }
        // A paused server starts no further process.
        pause();
        ProcessHandle.of(pid()).stream().flatMap(ProcessHandle::children).forEach(ProcessHandle::destroyForcibly);
        super.kill();
    }

    /** Shuts the server down cleanly. After SIGTERM it would wait for its clients. */
    @Override
    public void stop() {
        if (isAlive()) {
            signal("INT");
        }
        super.stop();
    }

    /**
     * Copies the folder with its replication slots, as a snapshot of the volume does, and replaces the previous copy.
     * A running server is paused meanwhile, and keeps its connections.
     */
    public void snapshot() {
        if (!isAlive()) {
            FolderMirror.mirror(data(), snapshotFolder());
            return;
        }
        // The checkpoint shortens the recovery after a rollback.
        sql("postgres", "CHECKPOINT");
        pause();
        try {
            signalChildren("STOP");
            FolderMirror.mirror(data(), snapshotFolder());
        } finally {
            signalChildren("CONT");
            resume();
        }
    }

    /** Ends all connections, puts the last {@link #snapshot} back, and starts the server. The snapshot stays. */
    public void rollBack() {
        if (!Files.exists(snapshotFolder())) {
            throw new IllegalStateException("PostgreSQL has no snapshot; call snapshot() first");
        }
        quit();
        FolderMirror.mirror(snapshotFolder(), data());
        start();
    }

    /** The server must be paused, so that it neither starts nor reaps a child. */
    private void signalChildren(String signal) {
        String children = ProcessHandle.of(pid()).stream()
                .flatMap(ProcessHandle::children)
                .map(child -> " " + child.pid())
                .collect(Collectors.joining());
        run("kill", new ProcessBuilder("sh", "-c", "kill -" + signal + children), "");
    }

    private void quit() {
        if (isAlive() && !isPaused()) {
            // Unlike SIGKILL, this lets the server release its shared memory.
            signal("QUIT");
        }
        super.stop();
    }

    @Override
    public void close() {
        quit();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new ClusterFailure("cannot delete " + folder, e);
        }
    }

    private Path data() {
        return folder.resolve("data");
    }

    private Path snapshotFolder() {
        return folder.resolve("snapshot");
    }

    private List<String> unprivileged(String program) {
        List<String> command = new ArrayList<>();
        if (IS_ROOT) {
            command.addAll(List.of("setpriv", "--reuid=" + NOBODY, "--regid=" + NOBODY, "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        return command;
    }

    /** Returns the output of a program that must succeed. */
    private String run(String name, ProcessBuilder builder, String input) {
        try {
            // A pipe could fill while the input is still being written.
            Path output = Files.createTempFile(folder, name, ".out");
            Process process = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try (OutputStream stdin = process.getOutputStream()) {
                stdin.write(input.getBytes(UTF_8));
            }
            int code = process.onExit().join().exitValue();
            String text = new String(Files.readAllBytes(output), UTF_8);
            Files.delete(output);
            if (code != 0) {
                throw new ClusterFailure(name + " failed: " + text.strip());
            }
            return text;
        } catch (IOException e) {
            throw new ClusterFailure("cannot run " + name, e);
        }
    }
}
