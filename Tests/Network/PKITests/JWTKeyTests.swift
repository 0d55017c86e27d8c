import PKI
import Testing

@Suite struct JWTKeyTests {
  private let claims = Array("{}".utf8)

  @Test func `a token is accepted by its own method only, and not once it is changed`() throws {
    let (rsa, ec) = (try PrivateKey.generateRSA2048().pem, try PrivateKey.generateP256().pem)
    let keys = try ["HS256", "HS512", "RS256", "RS384", "PS256", "PS512", "ES256"].map {
      try JWTKey(method: $0, privateKey: Array(($0 == "ES256" ? ec : rsa).utf8), publicKey: nil)
    }

    for (signer, key) in keys.enumerated() {
      let token = try key.sign(claims: claims)

      #expect(keys.indices.filter { keys[$0].verifiedClaims(of: token.utf8) == claims } == [signer])
      #expect(key.verifiedClaims(of: token.replacing(".e30.", with: ".W10.").utf8) == nil)
    }
  }

  @Test(arguments: ["none", "ES384", "RS256", "EdDSA"])
  func `a method must fit the key`(method: String) throws {
    let pem = Array(try PrivateKey.generateP256().pem.utf8)

    #expect(throws: PKIError.self) { try JWTKey(method: method, privateKey: pem, publicKey: nil) }
  }

  /// The openssl command has signed these.
  @Test(arguments: [
    (
      "PS384",
      """
      -----BEGIN PUBLIC KEY-----
      MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQClrJVQb5cQ5rt8Pcx5lP5tCoah
      SgnGX2XnaJ/onyUYIdXWXF9REnL4EiP/H4lj0S7fp4/g3G0H6cVE/13wd+dNPadu
      qWS68nkoZyaWMTJ6Sm+dHpP7RXW8D46Za8yMZJAWv9JAMDP2573OrsdL8yGFw0Gb
      S+sXcSKOda8+QQIe8wIDAQAB
      -----END PUBLIC KEY-----
      """,
      """
      eyJhbGciOiJQUzM4NCJ9.e30.nDfLJOI0a4dwdMBq9uD_HtC8ca71wEDZ679xpvJVyr4o6gkaPY8czz7PM8QQfkZGZPKgMBM\
      bwkMSxoRiVJ_pHIy9tldJdpw2151HOZvaMvsg9tvdzuebUQf4DjbgWXlq42J5Cnze8D0O3Ui7AZGjk8wuQL7hC4siS_KvnmF\
      kjVU
      """
    ),
    (
      "RS512",
      """
      -----BEGIN PUBLIC KEY-----
      MIGfMA0GCSqGSIb3DQEBAQUAA4GNADCBiQKBgQC7Z/hBbJQYgiTNCscdk2+OTsbM
      quWzof5jrGB+xgZYNNolJmsk693l+l6B5OYCX9EwE+XTOI81g5XXsa/yfpowPJYC
      HXBI4mILmS2VduadFrQYc/uq4avy4coI405vwOvf9NV412DooSywxMTisPbzSr/Z
      bUbqAXiVWhXsGcDLmQIDAQAB
      -----END PUBLIC KEY-----
      """,
      """
      eyJhbGciOiJSUzUxMiJ9.e30.POvvdrxHtl2G2ZSz7Y3_AFsCRlcwgjOteyTIvxp013eSAIE1o_bA3y6Q2YIFSpXmickPk9q\
      jhW5VscNcVvpS3AnJDGwtz_lAXYTsMIoB8Qobr_ua4UJNBTpAPeXWSsQnkKjm7Kte6jRMzfkjZEcaHT36hwvJC_zWKvUcgE0\
      FjOE
      """
    ),
    (
      "ES384",
      """
      -----BEGIN PUBLIC KEY-----
      MHYwEAYHKoZIzj0CAQYFK4EEACIDYgAE7TFHzjOTsvCGWdvcfGSingO8pd/piLnC
      WKSkvQfc4fVRslYgX9Yqii3j3wqoa9K4Ddt0NXWV30AOYKuT6JOZbpIOTzun8vIc
      7n8sMXEURXjcMPohIU01dxG++u8YbPh/
      -----END PUBLIC KEY-----
      """,
      """
      eyJhbGciOiJFUzM4NCJ9.e30.I6Ajr3ebjgh3lkqWl_HtWiPjpp9jbwGY-VGyXS6VMiVLl7_fZM49qQlJv-vEWtnscBKDBEj\
      4QF_NbSSGm83eH1jn49QRPFrKTRWvFpZ8jDsTKWVYlDRsynUMXQLOfSgE
      """
    ),
    (
      "ES512",
      """
      -----BEGIN PUBLIC KEY-----
      MIGbMBAGByqGSM49AgEGBSuBBAAjA4GGAAQBKxQBlnOtZw12cXCwFx+9T61O6IIy
      UzgKbqCsSEii6BXXAdw5UyiVKDR3vWIHT50bhA91auhpvqyTtep42EFgq3MBoxDx
      vnss5XslNNRHV2JaB6rDzcbmRneTmH8bEA8Az7+QDMna0KBSoUqrS2nO+WjegH7I
      8cfZ8M9KhRIozOxAX58=
      -----END PUBLIC KEY-----
      """,
      """
      eyJhbGciOiJFUzUxMiJ9.e30.ATr0k4LYnDUU11qWqqK6YPxGzvhzsv1Iwq1uqPQvd717FBZpi4kvO3sJvd0Y3b5soOrdCl-\
      rHuD8SQNpEUjuqxnnARC1N1E9nCE_7a8rJijtUjAT9RRmoGO-zZlwkfCGw3MbDFo6hxoUhJua1ksS6u2OIZAd5dnSF2lAx-6\
      90HTrqVnR
      """
    ),
    (
      "EdDSA",
      """
      -----BEGIN PUBLIC KEY-----
      MCowBQYDK2VwAyEAgoHtEY/VftHN/+efJ+RAGpXgXCXDPuoiYC+KXAC2gZg=
      -----END PUBLIC KEY-----
      """,
      """
      eyJhbGciOiJFZERTQSJ9.e30.6Dg9Oxa-Cc15iQtQVqOxXRNiUmIMJfm1x69dgFajUMEaI4iNKpLjHCvIEr81OsntcDYzZDg\
      ofziBlMp6S07zDQ
      """
    ),
  ])
  func `a public key verifies the tokens of others, and cannot sign`(
    method: String, pem: String, token: String
  ) throws {
    let key = try JWTKey(method: method, privateKey: nil, publicKey: Array(pem.utf8))

    #expect(key.verifiedClaims(of: token.utf8) == claims && !key.canSign)
  }
}
