package differential.step;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Translates between the ids that a system generates and the ids that a script uses. The first
/// lease that each system creates has the same alias, although its real ids differ. The peer URLs
/// of the members that a test starts have aliases too.
public final class IdAliases {

  private record Names(Map<Long, Long> ids, Map<String, String> urls) {
    Names() {
      this(new HashMap<>(), new HashMap<>());
    }

    boolean areEmpty() {
      return ids.isEmpty() && urls.isEmpty();
    }
  }

  /// A range of ids that no system generates.
  private static final long FIRST = 0x0A11_A5ED_0000_0000L;

  private static final Set<String> FIELDS = Set.of("ID", "lease", "memberID", "targetID", "leader");
  private static final Pattern LEASE_KEY = Pattern.compile("([\\w-]*/)([0-9a-f]{5,16})");

  private static final Pattern ALARM = Pattern.compile("memberID:(\\d+)");

  private final Names toAlias = new Names();
  private final Names toReal = new Names();

  /// The alias of the n-th generated id, from 0.
  public static long alias(int n) {
    return FIRST + n;
  }

  /// Registers an id that the system has generated.
  void add(long real) {
    if (!toAlias.ids.containsKey(real)) {
      long alias = FIRST + toAlias.ids.size();
      toAlias.ids.put(real, alias);
      toReal.ids.put(alias, real);
    }
  }

  /// Forgets the last id that was registered, because the other system has not generated one.
  void forget(long alias) {
    toAlias.ids.remove(toReal.ids.remove(alias));
  }

  /// The peer URL of a member that a test starts.
  ///
  /// @param name the name of the member
  public static String url(String name) {
    return "http://" + name + ":1";
  }

  /// Registers the peer URL of a member.
  void add(String name, String peerUrl) {
    toAlias.urls.put(peerUrl, url(name));
    toReal.urls.put(url(name), peerUrl);
  }

  /// Registers the lease id at the end of a key of a lock or an election.
  void addOfKey(ByteString key) {
    Matcher matcher = LEASE_KEY.matcher(key.toStringUtf8());
    if (matcher.matches()) {
      add(Long.parseUnsignedLong(matcher.group(2), 16));
    }
  }

  /// The request with the real ids of the system.
  Message toSystem(Message request) {
    return replaced(request, toReal);
  }

  /// The response with the aliases that the script uses.
  Message toScript(Message response) {
    return replaced(response, toAlias);
  }

  private static Message replaced(Message message, Names names) {
    if (names.areEmpty()) {
      return message;
    }
    Message.Builder changed = null;
    for (var field : message.getAllFields().entrySet()) {
      Object value = replaced(field.getKey(), field.getValue(), names);
      if (!value.equals(field.getValue())) {
        changed = changed == null ? message.toBuilder() : changed;
        changed.setField(field.getKey(), value);
      }
    }
    return changed == null ? message : changed.build();
  }

  private static Object replaced(FieldDescriptor field, Object value, Names names) {
    return switch (value) {
      case List<?> values -> values.stream().map(each -> replaced(field, each, names)).toList();
      case Message inner -> replaced(inner, names);
      case Long number when FIELDS.contains(field.getName()) ->
          names.ids.getOrDefault(number, number);
      case ByteString bytes when field.getName().equals("key") || field.getName().equals("keys") ->
          replaced(bytes, names);
      case String text when field.getName().equals("errors") -> replaced(text, names);
      case String url when field.getName().equals("peerURLs") -> names.urls.getOrDefault(url, url);
      default -> value;
    };
  }

  /// The status response contains alarms as text: `memberID:123 alarm:NOSPACE`. The number of
  /// spaces in it depends on the version.
  private static String replaced(String alarm, Names names) {
    return ALARM
        .matcher(alarm)
        .replaceFirst(found -> {
          long number = Long.parseUnsignedLong(found.group(1));
          return "memberID:" + names.ids.getOrDefault(number, number);
        })
        .replaceAll(" +", " ")
        .strip();
  }

  private static ByteString replaced(ByteString key, Names names) {
    if (key.size() > 64 || !key.isValidUtf8()) {
      return key;
    }
    Matcher matcher = LEASE_KEY.matcher(key.toStringUtf8());
    if (!matcher.matches()) {
      return key;
    }
    long number = Long.parseUnsignedLong(matcher.group(2), 16);
    Long other = names.ids.get(number);
    return other == null
        ? key
        : ByteString.copyFromUtf8(matcher.group(1) + Long.toHexString(other));
  }
}
