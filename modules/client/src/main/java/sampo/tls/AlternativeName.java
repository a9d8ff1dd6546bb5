package sampo.tls;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import org.jspecify.annotations.Nullable;

/// An alternative name of a certificate, reduced to what a [Subtree] compares. The factories throw
/// [IllegalArgumentException] for a malformed name.
sealed interface AlternativeName {

  /// Whether name constraints apply to this kind of name.
  static boolean isSupported(GeneralName name) {
    int kind = name.getTagNo();
    return kind == GeneralName.dNSName
        || kind == GeneralName.iPAddress
        || kind == GeneralName.rfc822Name
        || kind == GeneralName.uniformResourceIdentifier;
  }

  /// @param name of a supported kind
  static AlternativeName of(GeneralName name) {
    int kind = name.getTagNo();
    if (kind == GeneralName.iPAddress) {
      return Address.of(ASN1OctetString.getInstance(name.getName()).getOctets());
    }
    String text = ASN1IA5String.getInstance(name.getName()).getString();
    if (kind == GeneralName.dNSName) {
      return Host.of(text);
    }
    return kind == GeneralName.rfc822Name ? Host.ofMail(text) : Host.ofUri(text);
  }

  /// An IP address.
  ///
  /// @param bits 32 or 128
  record Address(int bits, BigInteger value) implements AlternativeName {

    static Address of(byte[] bytes) {
      if (bytes.length != 4 && bytes.length != 16) {
        throw new IllegalArgumentException("an IP address has %d bytes".formatted(bytes.length));
      }
      return new Address(bytes.length * Byte.SIZE, new BigInteger(1, bytes));
    }

    /// Whether this is an IPv4 address in the form of IPv6, as `::ffff:10.0.0.1` is.
    boolean isMapped() {
      return value.shiftRight(32).equals(BigInteger.valueOf(0xffff));
    }

    /// The IPv4 address of a mapped one.
    Address unmapped() {
      return new Address(32, value.mod(BigInteger.ONE.shiftLeft(32)));
    }
  }

  /// A DNS name, the host of a URI, or a mail address.
  ///
  /// @param domain in lower case
  /// @param user the local part of a mail address, without quotes; otherwise null
  record Host(String domain, @Nullable String user) implements AlternativeName {

    private static final Pattern LABELS = Pattern.compile("[!-~&&[^.]]++(?:\\.[!-~&&[^.]]++)*+");

    /// The host may be empty only before a port.
    private static final Pattern URI =
        Pattern.compile(
            "(?:[a-zA-Z][a-zA-Z0-9+.-]*:)?//(?:[\\w.~!$&'()*+,;=:%@-]*@)?"
                + "(?=[^/?#])(?<host>[\\w.~!$&'()*+,;=<>\"-]*+)(?::\\d*)?(?:[/?#][ -~]*)?");

    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");

    /// RFC 2821, section 4.1.2.
    private static final Pattern MAIL =
        Pattern.compile(
            "(?:\"(?<quoted>(?:[\\x01-\\x7f&&[^\\t\\r\\n\"\\\\]]|\\\\.)*+)\""
                + "|(?<atoms>(?:[\\w.!#$%&'*+/=?^`{|}~-]|\\\\.)++))@(?<domain>.*)");

    static Host of(String domain) {
      if (!domain.isEmpty() && !LABELS.matcher(domain).matches()) {
        throw new IllegalArgumentException(domain + " is no DNS name");
      }
      return new Host(domain.toLowerCase(Locale.ROOT), null);
    }

    static boolean isAddress(String host) {
      return host.indexOf(':') != host.lastIndexOf(':') || IPV4.matcher(host).matches();
    }

    static Host ofUri(String text) {
      var uri = URI.matcher(text);
      if (!uri.matches() || isAddress(uri.group("host"))) {
        throw new IllegalArgumentException(text + " is no URI with a DNS name");
      }
      return of(uri.group("host"));
    }

    static Host ofMail(String text) {
      var mail = MAIL.matcher(text);
      if (mail.matches()) {
        boolean isQuoted = mail.group("quoted") != null;
        String user = mail.group(isQuoted ? "quoted" : "atoms").replaceAll("\\\\(.)", "$1");
        if (isQuoted || !("." + user + ".").contains("..")) {
          return new Host(of(mail.group("domain")).domain(), user);
        }
      }
      throw new IllegalArgumentException(text + " is no mail address");
    }
  }
}
