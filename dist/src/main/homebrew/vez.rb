class Vez < Formula
  desc "Message broker that shares queues fairly between tenants"
  homepage "https://example.com/vez"
  url "@URL@"
  version "@VERSION@"
  sha256 "@SHA256@"
  license "Apache-2.0"

  depends_on "openjdk"

  def install
    libexec.install Dir["*"]
    (bin/"vez").write_env_script libexec/"bin/vez", Language::Java.overridable_java_home_env
  end

  service do
    run [opt_bin/"vez", "server", "--data-dir", var/"vez"]
    keep_alive true
    log_path var/"log/vez.log"
    error_log_path var/"log/vez.log"
  end

  test do
    assert_match "create", shell_output("#{bin}/vez queue --help")
  end
end
