package sampo.tls;

import java.util.Arrays;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.x509.GeneralName;
import sampo.tls.AlternativeName.Address;
import sampo.tls.AlternativeName.Host;

/// The names that one name constraint permits or excludes.
sealed interface Subtree {

  /// The kind of the names, as the tag of a [GeneralName].
  int kind();

  /// Whether all that a name of this kind stands for is in the subtree.
  boolean contains(AlternativeName name);

  /// Whether any of that is.
  default boolean overlaps(AlternativeName name) {
    return contains(name);
  }

  /// @param base of a supported kind
  /// @throws IllegalArgumentException if it is malformed
  static Subtree of(GeneralName base) {
    int kind = base.getTagNo();
    if (kind == GeneralName.iPAddress) {
      return Network.of(ASN1OctetString.getInstance(base.getName()).getOctets());
    }
    String text = ASN1IA5String.getInstance(base.getName()).getString();
    if (kind == GeneralName.rfc822Name && text.contains("@")) {
      return new Mailbox(kind, Host.ofMail(text));
    }
    if (kind == GeneralName.uniformResourceIdentifier && Host.isAddress(text)) {
      throw new IllegalArgumentException(text + " is no DNS name");
    }
    boolean onlyBelow = text.length() > 1 && text.startsWith(".");
    return new Domain(kind, Host.of(onlyBelow ? text.substring(1) : text).domain(), onlyBelow);
  }

  /// A domain with its subdomains; unlike in RFC 5280, also for URIs and mail addresses.
  ///
  /// @param top empty for all domains
  /// @param onlyBelow whether `top` itself is left out
  record Domain(int kind, String top, boolean onlyBelow) implements Subtree {

    @Override
    public boolean contains(AlternativeName name) {
      return name instanceof Host host
          && (top.isEmpty()
              || host.domain().endsWith("." + top)
              || (!onlyBelow && host.domain().equals(top)));
    }

    @Override
    public boolean overlaps(AlternativeName name) {
      return contains(name) || (name instanceof Host host && isWildcardForTop(host.domain()));
    }

    private boolean isWildcardForTop(String name) {
      return !onlyBelow
          && name.startsWith("*")
          && name.contains(".")
          && top.contains(".")
          && name.substring(name.indexOf('.')).equals(top.substring(top.indexOf('.')));
    }
  }

  /// One mail address.
  record Mailbox(int kind, Host address) implements Subtree {

    @Override
    public boolean contains(AlternativeName name) {
      return address.equals(name);
    }
  }

  /// The IP addresses that differ from `base` only in their last `hostBits`.
  record Network(int kind, Address base, int hostBits) implements Subtree {

    /// @param bytes an address and its mask
    static Network of(byte[] bytes) {
      var base = Address.of(Arrays.copyOf(bytes, bytes.length / 2));
      var mask = Address.of(Arrays.copyOfRange(bytes, bytes.length / 2, bytes.length)).value();
      int hostBits = base.bits() - mask.bitCount();
      if (mask.signum() != 0 && mask.getLowestSetBit() != hostBits) {
        throw new IllegalArgumentException("the mask %x is no prefix".formatted(mask));
      }
      return new Network(GeneralName.iPAddress, base, hostBits);
    }

    @Override
    public boolean contains(AlternativeName name) {
      return name instanceof Address address
          && address.bits() == base.bits()
          && address.isMapped() == base.isMapped()
          && address.value().xor(base.value()).bitLength() <= hostBits;
    }

    /// A mapped address names the same host as its IPv4 address.
    @Override
    public boolean overlaps(AlternativeName name) {
      return contains(name)
          || (name instanceof Address address
              && address.isMapped()
              && contains(address.unmapped()));
    }
  }
}
