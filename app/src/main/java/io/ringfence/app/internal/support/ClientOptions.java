package io.ringfence.app.internal.support;

import io.ringfence.api.internal.tls.Secrets;
import io.ringfence.client.ClientSettings;
import io.ringfence.http.internal.pem.TlsException;
import io.ringfence.http.internal.tls.Tls;
import io.ringfence.http.internal.token.Tokens;
import io.ringfence.http.tls.PemFiles;
import io.ringfence.internal.client.Nodes;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of every command that talks to a running node. */
public final class ClientOptions {
    @Option(
            names = "--url",
            paramLabel = "U",
            split = ",",
            converter = NodeUrl.class,
            description =
                    "Any node of the group, or several with commas: the first that serves is used"
                            + " (default: ${DEFAULT-VALUE}).")
    public List<URI> urls;

    @Option(
            names = "--timeout",
            paramLabel = "T",
            description = "How long to wait for a response (default: ${DEFAULT-VALUE}).")
    String timeout;

    @Option(names = "--json", description = "Print JSON, one object on one line.")
    public boolean json;

    @Option(
            names = "--http-token",
            paramLabel = "T",
            description = "Prefer --http-token-file: other users can read command lines.")
    private String token;

    @Option(
            names = "--http-token-file",
            paramLabel = "FILE",
            description = "File with the bearer token that the node requires.")
    private Path tokenFile;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description =
                    "CA that signed the node's certificate, for https (PEM; default: the JVM's"
                            + " trust store).")
    private Path authority;

    @Option(
            names = "--tls-cert",
            paramLabel = "FILE",
            description = "Client certificate, for nodes that require one (PEM).")
    private Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Its private key (PEM).")
    private Path key;

    @Option(
            names = "--secrets-dir",
            paramLabel = "DIR",
            description = "Where to find the token and the CA that 'ringfence secrets' wrote.")
    private File secrets;

    private Optional<Path> secret(Function<Secrets, File> file) {
        return Optional.ofNullable(secrets).map(Secrets::new).map(file).map(File::toPath);
    }

    Optional<Tokens> token() {
        return token(token, tokenFile, Exit.USAGE)
                .or(() -> token(null, secret(Secrets::token).orElse(null), Exit.USAGE));
    }

    /** These options as settings for the Java client. */
    public ClientSettings settings() {
        ClientSettings settings =
                ClientSettings.of(urls.stream().map(URI::toString).toArray(String[]::new))
                        .withTimeout(Durations.parse(timeout));
        if (urls.stream().anyMatch(url -> url.getScheme().equals("https"))) {
            settings = settings.withTls(tls());
        }
        Optional<Tokens> word = token();
        return word.isPresent() ? settings.withToken(word.get().word()) : settings;
    }

    /** Throws a {@link CommandFailure} if a certificate or key file is unusable. */
    SSLContext tls() {
        try {
            return Tls.context(
                    pair(certificate, key),
                    Optional.ofNullable(authority).or(() -> secret(Secrets::authority)));
        } catch (IllegalArgumentException | TlsException e) {
            throw new CommandFailure(Exit.USAGE, e.getMessage());
        }
    }

    public static final class NodeUrl implements ITypeConverter<URI> {
        @Override
        public URI convert(String text) {
            try {
                return Nodes.address(text.strip());
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /**
     * The token of a client or of a node, if one is given.
     *
     * @param invalidExit the exit code for a token that is unreadable or invalid
     * @throws CommandFailure when the token is given twice, unreadable or invalid
     */
    public static Optional<Tokens> token(String text, Path file, int invalidExit) {
        if (text != null && file != null) {
            throw new CommandFailure(
                    Exit.USAGE,
                    "both --http-token and --http-token-file are given (possibly in a variable or a"
                            + " setting): remove one");
        }
        try {
            if (file != null) return Optional.of(Tokens.read(file));
            return Optional.ofNullable(text).map(Tokens::of);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(invalidExit, e.getMessage());
        }
    }

    public static Optional<PemFiles> pair(Path certificate, Path key) {
        if (certificate == null && key == null) return Optional.empty();
        if (certificate == null || key == null) {
            throw new IllegalArgumentException("--tls-cert and --tls-key must be given together");
        }
        return Optional.of(new PemFiles(certificate, key));
    }
}
