import Testing

@testable import Forwarding

struct HTMLLinksTests {
  private func rewritten(_ page: String, prefix: String = "/p", limit: Int = 1000) -> String? {
    HTMLLinks.rewriting(Array(page.utf8), upTo: limit) {
      ProxyPath.rewritten($0, prefix: prefix, backend: "10.0.0.1:80", asked: "api")
    }.map { text($0) }
  }

  @Test("given links in each way of quoting, when the page is rewritten, then only they change")
  func links() {
    #expect(
      rewritten(#"<A title="a > b" HREF = '/a'>x</A><img hidden src=/b usemap="http://10.0.0.1:80/c"/>"#)
        == #"<A title="a > b" HREF = '/p/a'>x</A><img hidden src=/p/b usemap="/p/c"/>"#)
    #expect(
      rewritten(#"<script src="/s">'<a href="/x">'</SCRIPT><!-- <a href="/y"> --><a href="/z">"#)
        == #"<script src="/p/s">'<a href="/x">'</SCRIPT><!-- <a href="/y"> --><a href="/p/z">"#)
  }

  @Test(
    "given no link to the backend, or broken markup, when the page is rewritten, then it stays as it is",
    arguments: [
      #"<a href="next"><a href="//other/x"><a href="https://other/x"><div href="/x">"#, "<", "<a", "<a href=",
      "<a = == ='>", "<!--", "<script>", "1 < 2 href=/x",
    ])
  func unchanged(page: String) {
    #expect(rewritten(page) == page)
  }

  @Test(
    "given a prefix with markup, or a result beyond the limit, when a page is rewritten, then it is refused")
  func guards() {
    #expect(rewritten(#"<a href="/x">"#, prefix: #"/"><b>"#) == #"<a href="/x">"#)
    #expect(rewritten(#"<a href="/x">"#, limit: 5) == nil)
  }
}
