package io.ringfence.app.internal.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.ringfence.api.internal.tls.Secrets;
import io.ringfence.app.internal.node.NodeSettings.HttpAddress;
import io.ringfence.app.internal.support.ClientOptions;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Exit;
import io.ringfence.app.internal.support.LoadedSettings;
import io.ringfence.http.internal.pem.TlsException;
import io.ringfence.http.internal.server.HttpException;
import io.ringfence.http.internal.token.Tokens;
import io.ringfence.internal.node.runtime.HostPort;
import io.ringfence.internal.node.validation.ClusterPort;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.StartupException;
import io.ringfence.protocol.ReplicaId;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

@Command(
        name = "node",
        description = "Runs one node with its replica in the foreground. SIGTERM stops it.")
public final class NodeCommand extends LocalCommand {
    private static final ConfigValue ON = ConfigValueFactory.fromAnyRef(true);
    private static final List<String> TOKEN_SETTINGS =
            List.of("ringfence.node.http-token", "ringfence.node.http-token-file");

    private final LoadedSettings loaded;

    @Option(
            names = "--replica",
            paramLabel = "ID",
            required = true,
            description =
                    "The replica on this node. A data directory belongs to one replica"
                            + " permanently.")
    private String replica;

    @Option(
            names = "--voters",
            paramLabel = "ID",
            split = ",",
            description =
                    "The initial voters of the group, the same list on every node: r1,r2,r3."
                            + " Required without --join.")
    private List<String> voters = List.of();

    @Option(
            names = "--join",
            description =
                    "Join an existing group. The replica need not be among --voters, and joins once"
                            + " it is added as a member.")
    private boolean join;

    @Option(
            names = "--reader",
            description =
                    "Like --join, for a read-only replica: it never votes, and no leader is placed"
                            + " on its node.")
    private boolean reader;

    @Option(
            names = "--host",
            paramLabel = "H",
            description = "Where other nodes reach this one (default: ${DEFAULT-VALUE}).")
    private String host;

    @Option(
            names = "--port",
            paramLabel = "P",
            description = "The port for other nodes (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
            names = "--bind",
            paramLabel = "H:P",
            converter = Address.class,
            description = "Address to listen on for other nodes, if they use a proxy.")
    private HostPort bind;

    @Option(
            names = "--seeds",
            paramLabel = "H:P",
            split = ",",
            converter = Address.class,
            description = "Nodes through which to find the cluster, the same list on every node.")
    private List<HostPort> seeds = List.of();

    @Option(
            names = "--contact-points",
            paramLabel = "H:P",
            split = ",",
            converter = Address.class,
            description =
                    "Instead of seeds: the HTTP addresses of all nodes, through which "
                            + "they find one another.")
    private List<HostPort> contactPoints = List.of();

    @Option(
            names = "--http-host",
            paramLabel = "H",
            description = "Where HTTP listens (default: ${DEFAULT-VALUE}).")
    private String httpHost;

    @Option(
            names = "--http-port",
            paramLabel = "P",
            description = "The port of HTTP, 0 for any (default: ${DEFAULT-VALUE}).")
    private int httpPort;

    @Mixin private ProtectionOptions protection;

    @Option(
            names = "--trusted-network",
            description =
                    "Only trusted processes can reach this node, so it may listen on a network"
                            + " without TLS between nodes, and without a token.")
    private boolean trustedNetwork;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            required = true,
            description = "The replica's own directory.")
    private Path dataDirectory;

    @Option(
            names = "--profile",
            paramLabel = "P",
            description = "default or fast; the same on every node (default: default).")
    private String profile;

    @Mixin private DatabaseOptions database;

    @Option(names = "--json", description = "Log in JSON, one object a line.")
    private boolean json;

    @Option(
            names = "--stop-at-end-of-input",
            hidden = true,
            description =
                    "Stop when standard input ends, as it does when the process that "
                            + "started the node ends.")
    private boolean stopAtEndOfInput;

    static final class Address implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(String text) {
            try {
                return HostPort.parse(text.strip());
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    NodeCommand(LoadedSettings loaded) {
        this.loaded = loaded;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (json) Logging.useJson();
        NodeSettings settings = validated(this::settings);
        if (stopAtEndOfInput) stopAtEndOfInput();
        try {
            return new Node(settings, trusted(loaded.all())).run();
        } catch (StartupException | HttpException | TlsException e) {
            throw new CommandFailure(Exit.REJECTED, e.getMessage());
        }
    }

    private Config trusted(Config config) {
        return trustedNetwork ? config.withValue(ClusterPort.TRUSTED, ON) : config;
    }

    private NodeSettings settings() {
        if (voters.isEmpty() && !join && !reader) {
            throw usageError(
                    "Missing required option: '--voters=ID', or --join for a replica that joins a"
                            + " group that exists");
        }
        Config file = trusted(loaded.file());
        if (join) file = file.withValue("ringfence.join", ON);
        if (reader) file = file.withValue("ringfence.reader", ON);
        Optional<Secrets> secrets =
                Optional.ofNullable(protection.secrets)
                        .map(Secrets::new)
                        .or(() -> Secrets.of(loaded.options()));
        if (secrets.isPresent()) {
            String directory = secrets.get().directory().getPath();
            file = file.withValue(Secrets.SETTING, ConfigValueFactory.fromAnyRef(directory));
            protection.defaultTo(secrets.get());
        }
        return new NodeSettings(
                ReplicaId.of(replica),
                voters.stream().map(String::strip).toList(),
                new HostPort(host, port),
                Optional.ofNullable(bind),
                seeds,
                contactPoints,
                new HttpAddress(httpHost, httpPort),
                protection.toProtection(token()),
                dataDirectory,
                database.database(),
                Optional.ofNullable(profile),
                file);
    }

    /** Only a token on the command line is the same after a restart, and so a usage error. */
    private Optional<Tokens> token() {
        int exit = isTyped("--http-token") ? Exit.USAGE : Exit.REJECTED;
        Optional<Tokens> token = ClientOptions.token(protection.token, protection.tokenFile, exit);
        if (token.isEmpty()) TOKEN_SETTINGS.forEach(this::requireNotNull);
        try {
            token.ifPresent(first -> first.requireWhole(first));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(exit, e.getMessage());
        }
        return token;
    }

    /** A template writes null for a secret that it did not find, which HOCON reads as not set. */
    private void requireNotNull(String setting) {
        Config options = loaded.options();
        if (options.hasPath(setting) || !options.hasPathOrNull(setting)) return;
        throw new CommandFailure(
                Exit.REJECTED,
                setting
                        + " is null: check the lookup of the secret, or remove the setting to run"
                        + " without a token");
    }

    private static void stopAtEndOfInput() {
        Thread reader = new Thread(NodeCommand::exitAtEndOfInput, "end-of-input");
        reader.setDaemon(true);
        reader.start();
    }

    private static void exitAtEndOfInput() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            LoggerFactory.getLogger(NodeCommand.class)
                    .warn("standard input cannot be read: {}", e.getMessage());
        }
        System.exit(Exit.OK);
    }

    /** The options for a node's token and certificates. */
    static final class ProtectionOptions {
        @Option(
                names = "--secrets-dir",
                paramLabel = "DIR",
                description =
                        "The directory that 'ringfence secrets' writes for nodes. It turns on"
                                + " mutual TLS between nodes, HTTPS and the token.")
        private File secrets;

        @Option(
                names = "--http-token",
                paramLabel = "T",
                description = "Prefer --http-token-file: other users can read command lines.")
        private String token;

        @Option(
                names = "--http-token-file",
                paramLabel = "FILE",
                description =
                        "File with the bearer token that HTTP requires, except for health and"
                                + " metrics.")
        private Path tokenFile;

        @Option(
                names = "--tls-cert",
                paramLabel = "FILE",
                description = "The node's certificate (PEM). HTTP uses TLS then.")
        private Path certificate;

        @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key (PEM).")
        private Path key;

        @Option(
                names = "--tls-ca",
                paramLabel = "FILE",
                description =
                        "CA of all nodes' certificates (PEM). Nodes then use mutual TLS, and reject"
                                + " other connections.")
        private Path authority;

        @Option(
                names = "--http-client-ca",
                paramLabel = "FILE",
                description = "CA that must have signed the certificates of HTTP clients (PEM).")
        private Path clientAuthority;

        /** A certificate in the options is only for HTTP then, unless they also name a CA. */
        void defaultTo(Secrets files) {
            if (token == null && tokenFile == null) tokenFile = files.token().toPath();
            if (certificate != null || key != null) return;
            certificate = files.certificate().toPath();
            key = files.key().toPath();
            if (authority == null) authority = files.authority().toPath();
        }

        /**
         * @throws IllegalArgumentException when the options are inconsistent
         */
        Protection toProtection(Optional<Tokens> required) {
            return new Protection(
                    required,
                    ClientOptions.pair(certificate, key),
                    Optional.ofNullable(authority),
                    Optional.ofNullable(clientAuthority));
        }
    }

    /** The options for a replica's database outside its data directory. */
    public static final class DatabaseOptions {
        @Option(
                names = "--jdbc-url",
                paramLabel = "U",
                description =
                        "The replica's PostgreSQL database, jdbc:postgresql://HOST:PORT/NAME, if it"
                                + " is not the embedded one.")
        private String url;

        @Option(names = "--jdbc-user", paramLabel = "U", description = "Its user.")
        private String user;

        @Option(
                names = "--jdbc-password",
                paramLabel = "P",
                description = "Prefer RINGFENCE_JDBC_PASSWORD: other users can read command lines.")
        private String password;

        /**
         * The external database; empty if none was given. Exception messages are for the operator.
         *
         * @throws IllegalArgumentException when the user is missing
         * @throws StartupException when the URL is invalid
         */
        public Optional<Database> database() {
            if (url == null) return Optional.empty();
            if (user == null) throw new IllegalArgumentException("--jdbc-url needs --jdbc-user");
            return Optional.of(new Database(url, user, password == null ? "" : password));
        }
    }
}
