package sampo.api.dashboard;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import sampo.api.http.Request;
import sampo.api.http.Response;

/// The files that a browser loads to show the page.
///
/// The page itself is checked for a change at each visit. The path of every other file has a digest
/// of all of them, so browsers keep these files until the program changes.
@SuppressWarnings("UndefinedEquals") // Netty names headers by constants that are no strings.
final class PageFiles {

  private static final String OWN = "/sampo/dashboard/";
  private static final String LIBRARIES = "/META-INF/resources/webjars/";
  private static final String SCRIPT = "text/javascript; charset=utf-8";
  private static final String STYLE = "text/css; charset=utf-8";

  /// The place in the page for the folder of the other files.
  private static final String FOLDER = "@folder@";

  private static final int DIGEST_CHARACTERS = 16;

  /// Everything comes from this member, and only from files: a script within the page does not run.
  private static final Map<CharSequence, String> SAFE =
      Map.of(
          "content-security-policy",
          "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
              + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
          "x-frame-options",
          "DENY",
          "x-content-type-options",
          "nosniff",
          "referrer-policy",
          "no-referrer",
          "cross-origin-opener-policy",
          "same-origin",
          "cross-origin-resource-policy",
          "same-origin");

  private static final Map<String, String> LIBRARY_FILES =
      Map.of(
          "preact.js", "preact/10.26.4/dist/preact.min.umd.js",
          "hooks.js", "preact/10.26.4/hooks/dist/hooks.umd.js",
          "uplot.js", "uplot/1.6.30/dist/uPlot.iife.min.js",
          "uplot.css", "uplot/1.6.30/dist/uPlot.min.css",
          "diff.js", "diff/8.0.4/dist/diff.min.js");

  private static final List<String> OWN_FILES =
      List.of(
          "app.js",
          "backups.js",
          "chart.js",
          "cluster.js",
          "deleted.js",
          "difference.js",
          "editor.js",
          "events.js",
          "figures.js",
          "health.js",
          "history.js",
          "icon.svg",
          "key.js",
          "keys.js",
          "lib.js",
          "load.js",
          "members.js",
          "page.css",
          "restore.js",
          "users.js",
          "watches.js");

  private final Map<String, byte[]> files;
  private final byte[] page;
  private final String digest;

  private PageFiles(Map<String, byte[]> files, byte[] page, String digest) {
    this.files = files;
    this.page = page;
    this.digest = digest;
  }

  /// Reads all files from the class path.
  static PageFiles load() {
    var files = new TreeMap<String, byte[]>();
    for (var name : OWN_FILES) {
      files.put(name, read(OWN + name));
    }
    LIBRARY_FILES.forEach((name, path) -> files.put(name, read(LIBRARIES + path)));
    var page = new String(read(OWN + "page.html"), StandardCharsets.UTF_8);
    var digest = digest(files, page);
    var linked = page.replace(FOLDER, "dashboard/" + digest);
    return new PageFiles(files, linked.getBytes(StandardCharsets.UTF_8), digest);
  }

  private static byte[] read(String path) {
    try (var file = PageFiles.class.getResourceAsStream(path)) {
      if (file == null) {
        throw new IllegalStateException("this program lacks its file " + path);
      }
      return file.readAllBytes();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private static String digest(Map<String, byte[]> files, String page) {
    try {
      var all = MessageDigest.getInstance("SHA-256");
      files.forEach((name, content) -> {
        all.update(name.getBytes(StandardCharsets.UTF_8));
        all.update(content);
      });
      all.update(page.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(all.digest()).substring(0, DIGEST_CHARACTERS);
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /// The page.
  Response page(Request request) {
    var tag = '"' + digest + '"';
    if (tag.equals(request.headers().get(HttpHeaderNames.IF_NONE_MATCH))) {
      return file(HttpResponseStatus.NOT_MODIFIED, "text/html; charset=utf-8", new byte[0], tag);
    }
    return file(HttpResponseStatus.OK, "text/html; charset=utf-8", page, tag)
        .compressedFor(request);
  }

  private static Response file(HttpResponseStatus status, String type, byte[] body, String tag) {
    var headers = new HashMap<>(SAFE);
    headers.put(HttpHeaderNames.CACHE_CONTROL, "no-cache");
    headers.put(HttpHeaderNames.ETAG, tag);
    return new Response(status, type, Unpooled.wrappedBuffer(body), Map.copyOf(headers));
  }

  /// Another file.
  ///
  /// @param path its path behind `/dashboard/`
  /// @return null if there is none
  @Nullable Response file(String path, Request request) {
    var name = path.startsWith(digest + "/") ? path.substring(digest.length() + 1) : "";
    var content = files.get(name);
    if (content == null) {
      return null;
    }
    var headers = new HashMap<>(SAFE);
    headers.put(HttpHeaderNames.CACHE_CONTROL, "public, max-age=31536000, immutable");
    return new Response(
            HttpResponseStatus.OK, type(name), Unpooled.wrappedBuffer(content), Map.copyOf(headers))
        .compressedFor(request);
  }

  private static String type(String name) {
    return switch (name.substring(name.lastIndexOf('.'))) {
      case ".js" -> SCRIPT;
      case ".css" -> STYLE;
      default -> "image/svg+xml";
    };
  }
}
