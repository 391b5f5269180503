import { Controller, Injectable, Logger, Module, Param, ParseIntPipe, Post } from '@nestjs/common';
import { setTimeout } from 'node:timers/promises';
import { Client, VezError, jobType, type Consumer } from 'vez-client';

const renderReport = jobType<{ number: number }>('render-report', { queue: 'reports' });

/** The slow service that renders reports. */
@Injectable()
export class Renderer {
  async render(tenant: string, number: number, signal: AbortSignal) {
    const url = `${process.env.RENDERER_URL ?? 'http://localhost:9000'}/${encodeURIComponent(tenant)}/${number}`;
    const response = await fetch(url, { signal });
    const report = await response.text();
    if (!response.ok) throw new Error(`status ${response.status}`); // Retried with a backoff.
    return report;
  }
}

@Controller('reports')
export class ReportsController {
  constructor(private readonly vez: Client) {}

  @Post(':tenant/:number')
  order(@Param('tenant') tenant: string, @Param('number', ParseIntPipe) number: number) {
    return this.vez.publish(renderReport.message({ number }, { tenant }));
  }
}

@Injectable()
class ReportsWorker {
  private consumer?: Consumer;

  constructor(
    private readonly vez: Client,
    private readonly renderer: Renderer,
  ) {}

  async onApplicationBootstrap() {
    // The application also starts while the broker is down.
    await Promise.race([this.declare(), setTimeout(5_000, undefined, { ref: false })]);
    const render = renderReport.handler((job, { number }) => this.renderer.render(job.tenant, number, job.stop));
    this.consumer = this.vez.consume('reports', render, { concurrency: 10 });
    // Only a restart ends handlers that hang.
    this.consumer.ended.catch((error: VezError) => error.reason === 'HANDLERS_HUNG' && process.exit(1));
  }

  private async declare(): Promise<void> {
    try {
      await this.vez.declareQueue('reports', { perTenant: { concurrency: 3 }, timeoutMs: 300_000 });
    } catch (error) {
      if (error instanceof VezError && ['UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(error.code)) {
        return this.declare();
      }
      Logger.error(String(error), 'Vez');
    }
  }

  /** Lets running jobs finish, before the providers of imported modules close. */
  async onModuleDestroy() {
    await this.consumer?.stop();
  }

  async onApplicationShutdown() {
    await this.vez.close();
  }
}

@Module({
  controllers: [ReportsController],
  providers: [{ provide: Client, useFactory: () => new Client() }, Renderer, ReportsWorker],
})
export class ReportsModule {}
