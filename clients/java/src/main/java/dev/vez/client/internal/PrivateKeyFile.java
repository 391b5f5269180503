package dev.vez.client.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads an RSA or EC private key from a PEM file: PKCS#8 ({@code PRIVATE KEY}), PKCS#1 ({@code RSA
 * PRIVATE KEY}) or SEC1 ({@code EC PRIVATE KEY}). Java and gRPC read only the first of these.
 */
public final class PrivateKeyFile {

  private static final Pattern BLOCK =
      Pattern.compile("(?s)-----BEGIN ([A-Z]+ )?PRIVATE KEY-----(.*?)-----END ");

  // Tags and elements in DER.
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;
  private static final int CURVE = 0xa0;
  private static final byte[] VERSION = HexFormat.of().parseHex("020100");
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

  private PrivateKeyFile() {}

  /**
   * Returns the first private key in a file. Other blocks, such as certificates, are ignored.
   *
   * @throws IllegalArgumentException if the file cannot be read, has no such key, or the key is
   *     encrypted; the message names the file
   */
  public static PrivateKey read(Path file) {
    String problem = "cannot read the private key in " + file + ": ";
    Matcher block;
    try {
      block = BLOCK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      throw new IllegalArgumentException(problem + e, e);
    }
    String expected = "it is not an RSA or EC key in PEM format (PKCS#8, PKCS#1 or SEC1)";
    if (!block.find()) {
      throw new IllegalArgumentException(problem + expected);
    }
    String kind = block.group(1) == null ? "" : block.group(1).strip();
    if (kind.equals("ENCRYPTED") || block.group(2).contains("Proc-Type: 4,ENCRYPTED")) {
      throw new IllegalArgumentException(
          problem + "it is encrypted. Remove its password with: openssl pkey -in OLD -out NEW");
    }
    try {
      byte[] key = Base64.getMimeDecoder().decode(block.group(2));
      return parse(
          switch (kind) {
            case "RSA" -> pkcs8(element(SEQUENCE, RSA), key);
            case "EC" -> pkcs8(element(SEQUENCE, EC, curveOf(key)), key);
            default -> key;
          });
    } catch (GeneralSecurityException | IllegalArgumentException | BufferUnderflowException e) {
      throw new IllegalArgumentException(problem + expected, e);
    }
  }

  /** Returns a key as PKCS#8 in PEM format. */
  public static byte[] toPem(PrivateKey key) {
    return ("-----BEGIN PRIVATE KEY-----\n"
            + Base64.getMimeEncoder().encodeToString(key.getEncoded())
            + "\n-----END PRIVATE KEY-----\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static PrivateKey parse(byte[] pkcs8) throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (InvalidKeySpecException notRsa) {
      return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }
  }

  /** PKCS#8 is the key in its older format, with the name of its algorithm (RFC 5208). */
  private static byte[] pkcs8(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key));
  }

  /** A SEC1 key is a sequence of its version, its secret and its curve (RFC 5915). */
  private static byte[] curveOf(byte[] key) {
    ByteBuffer fields = ByteBuffer.wrap(next(ByteBuffer.wrap(key)));
    while (true) {
      int tag = fields.duplicate().get() & 0xff;
      byte[] content = next(fields);
      if (tag == CURVE) {
        return content;
      }
    }
  }

  /** Reads an element, and returns its content. */
  private static byte[] next(ByteBuffer der) {
    der.get(); // the tag
    int length = der.get() & 0xff;
    if (length > 0x7f) {
      length = length == 0x81 ? der.get() & 0xff : der.getChar();
    }
    byte[] content = new byte[length];
    der.get(content);
    return content;
  }

  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream der = new ByteArrayOutputStream();
    der.write(tag);
    if (content.size() > 0xff) {
      der.write(0x82);
      der.write(content.size() >> 8);
    } else if (content.size() > 0x7f) {
      der.write(0x81);
    }
    der.write(content.size());
    der.writeBytes(content.toByteArray());
    return der.toByteArray();
  }
}
