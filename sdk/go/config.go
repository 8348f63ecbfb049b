package konsul

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Config configures a [Client]. An empty field takes the value of the environment variable in its
// comment, with the prefix KONSUL_ or else CONSUL_.
type Config struct {
	// Addresses lists the agents as HOST:PORT or URLs. HTTP_ADDR, separated by commas;
	// the default is 127.0.0.1:8500. HTTP_SSL=true selects HTTPS for addresses without a scheme.
	// The default port is 8500, or 443 after "https://".
	Addresses []string
	// Token is the ACL token. HTTP_TOKEN, or the contents of HTTP_TOKEN_FILE.
	Token string
	// Login obtains tokens from an auth method. It excludes Token.
	Login *Login
	// BasicAuth is USER[:PASSWORD] for a reverse proxy. HTTP_AUTH.
	BasicAuth string
	// Namespace defaults to the token's namespace. NAMESPACE.
	Namespace string
	// Datacenter defaults to the agent's datacenter.
	Datacenter string
	// TLS applies to HTTPS addresses. If any field is set, addresses without a scheme use HTTPS.
	TLS TLSConfig
	// Timeout limits one attempt of a request. The default is 15 s.
	Timeout time.Duration
	// RetryFor is the time after which a request starts no further attempt, once it has tried
	// every address. The default is 30 s.
	RetryFor time.Duration
	// ExactlyOnce retries KV writes, transactions, new sessions and events with an Idempotency-Key.
	// Consul and older servers ignore the key, and could apply a write twice.
	ExactlyOnce bool
	// IgnoreEnvironment disables all environment variables.
	IgnoreEnvironment bool
}

// TLSConfig holds the TLS settings of a [Config].
type TLSConfig struct {
	// CAFile (CACERT), the directory CAPath (CAPATH) and CAPEM replace the system's CAs.
	CAFile, CAPath string
	CAPEM          []byte
	// CertFile (CLIENT_CERT) and KeyFile (CLIENT_KEY) are the client certificate. They are read
	// for each connection, so they can be rotated. CertPEM and KeyPEM are the alternative.
	CertFile, KeyFile string
	CertPEM, KeyPEM   []byte
	// ServerName is the name expected in the agents' certificates. TLS_SERVER_NAME.
	ServerName string
	// InsecureSkipVerify accepts any certificate. HTTP_SSL_VERIFY=false.
	InsecureSkipVerify bool
}

// Format prints the configuration without its secrets.
func (c Config) Format(f fmt.State, _ rune) {
	fmt.Fprintf(f, "konsul.Config{Addresses:%q Namespace:%q Datacenter:%q}",
		c.Addresses, c.Namespace, c.Datacenter)
}

func (c *Config) variable(name string) string {
	if c.IgnoreEnvironment {
		return ""
	}
	return cmp.Or(os.Getenv("KONSUL_"+name), os.Getenv("CONSUL_"+name))
}

func (c *Config) flag(name, fallback string) (bool, error) {
	value, err := strconv.ParseBool(cmp.Or(c.variable(name), fallback))
	if err != nil {
		return false, invalid("KONSUL_%s or CONSUL_%[1]s must be true or false", name)
	}
	return value, nil
}

// resolve applies the environment and the defaults, and validates the result.
func (c *Config) resolve() error {
	if c.Timeout < 0 || c.RetryFor < 0 {
		return invalid("Timeout and RetryFor must not be negative")
	}
	c.Timeout = cmp.Or(c.Timeout, 15*time.Second)
	c.RetryFor = cmp.Or(c.RetryFor, 30*time.Second)
	c.Namespace = cmp.Or(c.Namespace, c.variable("NAMESPACE"))
	c.BasicAuth = cmp.Or(c.BasicAuth, c.variable("HTTP_AUTH"))
	return cmp.Or(c.resolveAddresses(), c.resolveToken(), c.resolveTLS())
}

func (c *Config) resolveAddresses() error {
	addresses := c.Addresses
	if len(addresses) == 0 {
		addresses = strings.Split(cmp.Or(c.variable("HTTP_ADDR"), "127.0.0.1:8500"), ",")
	}
	secure, err := c.flag("HTTP_SSL", "false")
	if err != nil {
		return err
	}
	scheme := "http://"
	if secure || !reflect.ValueOf(c.TLS).IsZero() { // before resolveTLS adds the variables
		scheme = "https://"
	}
	c.Addresses = nil
	for _, address := range addresses {
		if strings.ContainsAny(address, "@?#") { // not quoted, because it may hold a secret
			return invalid("an address must not contain credentials, a query or a fragment")
		}
		full := strings.TrimSpace(address)
		if !strings.Contains(full, "://") {
			full = scheme + full
		}
		u, err := url.Parse(full)
		if err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return invalid("address %q must be HOST:PORT, http://HOST:PORT or https://HOST:PORT", address)
		}
		if u.Port() == "" && (u.Scheme == "http" || !strings.Contains(address, "://")) {
			u.Host = net.JoinHostPort(u.Hostname(), "8500")
		}
		c.Addresses = append(c.Addresses, strings.TrimRight(u.String(), "/"))
	}
	return nil
}

func (c *Config) resolveToken() error {
	if c.Login != nil {
		if c.Token != "" || c.Login.Method == "" || c.Login.BearerToken == nil {
			return invalid("Login needs Method and BearerToken, and excludes Token")
		}
		return nil
	}
	c.Token = cmp.Or(c.Token, c.variable("HTTP_TOKEN"))
	if file := c.variable("HTTP_TOKEN_FILE"); c.Token == "" && file != "" {
		token, err := readText(file)
		if err != nil {
			return invalid("reading the token file: %w", err)
		}
		if c.Token = token; token == "" {
			return invalid("the token file %s is empty", file)
		}
	}
	c.Token = strings.TrimSpace(c.Token)
	if strings.ContainsFunc(c.Token, unicode.IsControl) {
		return invalid("the token contains a control character")
	}
	return nil
}

func (c *Config) resolveTLS() error {
	t := &c.TLS
	if t.CAFile == "" && t.CAPath == "" && len(t.CAPEM) == 0 {
		t.CAFile, t.CAPath = c.variable("CACERT"), c.variable("CAPATH")
	}
	if len(t.CertPEM) == 0 {
		t.CertFile = cmp.Or(t.CertFile, c.variable("CLIENT_CERT"))
		t.KeyFile = cmp.Or(t.KeyFile, c.variable("CLIENT_KEY"))
	}
	t.ServerName = cmp.Or(t.ServerName, c.variable("TLS_SERVER_NAME"))
	verify, err := c.flag("HTTP_SSL_VERIFY", "true")
	t.InsecureSkipVerify = t.InsecureSkipVerify || !verify
	return err
}

func (t TLSConfig) build() (*tls.Config, error) {
	roots, err := t.roots()
	if err != nil {
		return nil, invalid("loading the CA: %w", err)
	}
	config := &tls.Config{RootCAs: roots, ServerName: t.ServerName, InsecureSkipVerify: t.InsecureSkipVerify}
	if t.CertFile != "" || t.KeyFile != "" || len(t.CertPEM)+len(t.KeyPEM) > 0 {
		if _, err := t.certificate(nil); err != nil {
			return nil, invalid("loading the client certificate and key: %w", err)
		}
		config.GetClientCertificate = t.certificate
	}
	return config, nil
}

func (t TLSConfig) certificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	if len(t.CertPEM) > 0 {
		pair, err := tls.X509KeyPair(t.CertPEM, t.KeyPEM)
		return &pair, err
	}
	pair, err := tls.LoadX509KeyPair(t.CertFile, t.KeyFile)
	return &pair, err
}

// roots returns nil for the system's CAs.
func (t TLSConfig) roots() (*x509.CertPool, error) {
	if t.CAFile == "" && t.CAPath == "" && len(t.CAPEM) == 0 {
		return nil, nil
	}
	pool := x509.NewCertPool()
	found := pool.AppendCertsFromPEM(t.CAPEM)
	if t.CAFile != "" {
		pem, err := readText(t.CAFile)
		if err != nil {
			return nil, err
		}
		found = pool.AppendCertsFromPEM([]byte(pem)) || found
	}
	if t.CAPath != "" {
		entries, err := os.ReadDir(t.CAPath)
		if err != nil {
			return nil, err
		}
		for _, entry := range entries {
			pem, _ := readText(filepath.Join(t.CAPath, entry.Name())) // skips directories
			found = pool.AppendCertsFromPEM([]byte(pem)) || found
		}
	}
	if !found {
		return nil, fmt.Errorf("no PEM certificate in %s", cmp.Or(t.CAFile, t.CAPath, "CAPEM"))
	}
	return pool, nil
}

// readText returns a file without a byte order mark and surrounding white space.
func readText(path string) (string, error) {
	data, err := os.ReadFile(path)
	return strings.TrimSpace(strings.TrimPrefix(string(data), "\ufeff")), err
}
