package io.ringfence.app.internal.secrets;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringfence.api.internal.tls.Secrets;
import io.ringfence.app.internal.support.CommandFailure;
import io.ringfence.app.internal.support.Console;
import io.ringfence.app.internal.support.Exit;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the certificates and the token of a cluster. */
@Command(
        name = "secrets",
        description = {
            "Writes a CA, a certificate that all nodes share, and an admin token.",
            "Give DIR/node to each node, service and command as its --secrets-dir, and keep"
                + " DIR/ca.key elsewhere. Only missing files are written: to renew a certificate or"
                + " change its hosts, delete it, and run the command again."
        })
public final class SecretsCommand implements Callable<Integer> {
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Console console;

    /** The content of the missing files. Nothing is written until all of it is known. */
    private final Map<Path, String> missing = new LinkedHashMap<>();

    @Parameters(paramLabel = "DIR", description = "The directory; created if it is missing.")
    private Path directory;

    @Option(
            names = "--hosts",
            paramLabel = "H",
            split = ",",
            required = true,
            description =
                    "The names and addresses by which HTTPS clients reach any of the nodes, such as"
                            + " 10.0.0.1 or '*.shop.internal'. Loopback is always included.")
    private List<String> hosts;

    SecretsCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        Secrets node = new Secrets(directory.resolve("node").toFile());
        try {
            prepare(node);
            if (missing.isEmpty()) {
                throw new CommandFailure(
                        Exit.REJECTED,
                        "nothing is written, because all files exist. For a new certificate, delete"
                                + " "
                                + node.certificate());
            }
            Files.createDirectories(node.directory().toPath(), mode("rwx------"));
            for (Map.Entry<Path, String> file : missing.entrySet()) {
                Files.createFile(file.getKey(), mode("rw-------"));
                Files.writeString(file.getKey(), file.getValue(), US_ASCII);
                console.out().println("wrote " + file.getKey());
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new CommandFailure(Exit.REJECTED, "the secrets are incomplete: " + e);
        }
        console.out()
                .printf(
                        "Copy %s to each node, and set --secrets-dir or ringfence.secrets-dir to"
                                + " it.%nKeep %s off the nodes: only a renewal needs it.%n",
                        node.directory(), authorityKey());
        return Exit.OK;
    }

    private File authorityKey() {
        return directory.resolve("ca.key").toFile();
    }

    private void prepare(Secrets node) throws IOException, GeneralSecurityException {
        if (!node.authority().exists() || !node.certificate().exists()) prepareCertificates(node);
        else requireKey(node.key(), node.certificate());
        if (node.token().exists()) return;
        byte[] token = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(token);
        missing.put(node.token().toPath(), HexFormat.of().formatHex(token) + "\n");
    }

    /** A renewal keeps the keys, so old and new files work together, and one file changes. */
    private void prepareCertificates(Secrets node) throws IOException, GeneralSecurityException {
        requireKey(authorityKey(), node.authority());
        requireKey(authorityKey(), node.certificate());
        requireKey(node.key(), node.certificate());
        Issuer issuer = new Issuer(key(authorityKey()));
        if (!node.authority().exists()) {
            missing.put(node.authority().toPath(), issuer.ownCertificate());
        } else if (!issuer.hasKeyOf(node.authority().toPath())) {
            throw new CommandFailure(
                    Exit.REJECTED, authorityKey() + " is not the key of " + node.authority());
        }
        if (node.certificate().exists()) return;
        missing.put(node.certificate().toPath(), issuer.nodeCertificate(key(node.key()), hosts));
    }

    private static void requireKey(File key, File certificate) {
        if (key.exists() || !certificate.exists()) return;
        throw new CommandFailure(
                Exit.REJECTED,
                "%s exists, but %s is missing: put that key back, or use a new directory"
                        .formatted(certificate, key));
    }

    private String key(File file) throws IOException, GeneralSecurityException {
        if (file.exists()) return Files.readString(file.toPath(), US_ASCII);
        String key = Issuer.newKey();
        missing.put(file.toPath(), key);
        return key;
    }

    private FileAttribute<?>[] mode(String permissions) {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return new FileAttribute<?>[0];
        }
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        };
    }
}
