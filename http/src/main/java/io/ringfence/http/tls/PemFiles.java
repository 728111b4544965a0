package io.ringfence.http.tls;

import java.nio.file.Path;

/**
 * The PEM files of a certificate and its private key.
 *
 * @param certificate the certificate, followed by any intermediate CA certificates
 * @param key the unencrypted private key
 */
public record PemFiles(Path certificate, Path key) {}
