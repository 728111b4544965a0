package io.ringfence.client;

import io.ringfence.http.tls.PemFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/** A self-signed certificate for a loopback server, created by the JDK's keytool. */
final class SelfSigned {
    private static final String PASSWORD = "changeit";
    private static final int KEYTOOL_SECONDS = 60;

    private SelfSigned() {}

    static PemFiles in(Path directory) throws IOException, GeneralSecurityException {
        Path store = directory.resolve("node.p12");
        generate(store);
        try (InputStream in = Files.newInputStream(store)) {
            KeyStore opened = KeyStore.getInstance("PKCS12");
            opened.load(in, PASSWORD.toCharArray());
            byte[] certificate = opened.getCertificate("node").getEncoded();
            byte[] key = opened.getKey("node", PASSWORD.toCharArray()).getEncoded();
            return new PemFiles(
                    write(directory.resolve("node.pem"), "CERTIFICATE", certificate),
                    write(directory.resolve("node.key"), "PRIVATE KEY", key));
        }
    }

    private static void generate(Path store) throws IOException {
        String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String options =
                "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -alias node -dname CN=node -ext"
                        + " san=ip:127.0.0.1";
        String[] words = (keytool + " " + options + " -storepass " + PASSWORD).split(" ");
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
        builder.command().add("-keystore");
        builder.command().add(store.toString());
        Process process = builder.start();
        try {
            boolean made =
                    process.waitFor(KEYTOOL_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
            if (!made) throw new IOException("keytool made no key");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroy();
        }
    }

    private static Path write(Path file, String label, byte[] bytes) throws IOException {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return Files.writeString(
                file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
    }
}
